// The command line of `npm run nightly`.
import { parseArgs } from 'node:util'
import { GATE } from './gate.mjs'

export const USAGE = `Usage: npm run nightly -- [PART [ENTRY ...] ...] [OPTION ...]
  --gate       Run what the release gate still needs on this commit; exit code 0 once all have passed
  --seed N,N   Play these rounds of the part nemesis, instead of its fixed ones
  --seed new   Search with new seeds`

const OPTIONS = { help: { type: 'boolean', short: 'h' }, gate: { type: 'boolean' }, seed: { type: 'string' } }
/** The variables that make tests run fewer cases, other ones, or other code. */
const NARROWING =
  /^(AGREEMENT_(SHARE|PATIENCE_MS)|CAUSES_\w+|ENGINE_VERSIONS|ETCD_BINARY|PAGES|SCENARIOS|REWRITE|RUNS|STEPS|QUORATE_TEST_CHECKOUT|(CONFIG|DAMAGE|HISTORY|LOST_DATA|NEMESIS|THEORY)_(SEEDS?|CASES|ROUNDS))$/

export const listParts = (entries) =>
  [...new Set(entries.map(({ part }) => part))]
    .map((name) => {
      const engines = entries.flatMap(({ part, engine }) => (part === name ? (engine ?? []) : []))
      return `  ${name}${engines.length > 0 ? `: ${engines.join(', ')}` : ''}`
    })
    .join('\n')

/** A word is a part, an entry, or an engine that narrows the named parts. */
function select(words, entries) {
  const ofPart = (word) => entries.filter(({ part }) => part === word || (word === 'agreement' && part === 'faults'))
  // A part may have an engine of its own name, which is then meant by the second mention.
  const isEngine = (word, at) =>
    words.some((part, i) => (part !== word || i < at) && ofPart(part).some(({ engine }) => engine === word))
  const engines = words.filter(isEngine)
  const isChosen = ({ engine }) => engine === undefined || engines.length === 0 || engines.includes(engine)
  const selected = words
    .filter((word, at) => !isEngine(word, at))
    .flatMap((word) => {
      const found = [...entries.filter(({ name }) => name === word), ...ofPart(word).filter(isChosen)]
      if (found.length > 0) return found
      const mistake =
        ofPart(word).length > 0 ? `The part ${word} has no ${engines.join(' or ')}` : `There is no part "${word}"`
      throw new Error(`${mistake}. The parts and their entries:\n${listParts(entries)}`)
    })
  return words.length === 0 ? entries.filter(({ isByName }) => !isByName) : [...new Set(selected)]
}

/** Throws an error that can be shown. `narrowedBy` names what keeps the run from counting for the gate. */
export function parseOptions(args, entries, env) {
  const { values, positionals } = parseArgs({ args, options: OPTIONS, allowPositionals: true })
  const { help = false, gate = false, seed } = values
  if (gate && positionals.length > 0) throw new Error('--gate is a fixed set, and takes no part.')
  if (
    seed !== undefined &&
    !(positionals.some((word) => word.startsWith('nemesis')) && /^(new|\d{1,9}(,\d{1,9})*)$/.test(seed))
  )
    throw new Error(
      '--seed belongs to the part nemesis, and takes "new" or whole numbers of up to 9 digits: nemesis etcd --seed 7,8',
    )
  const narrowedBy = [
    ...(seed === undefined ? [] : ['--seed']),
    ...Object.keys(env).filter((name) => NARROWING.test(name)),
  ]
  if (gate && narrowedBy.length > 0)
    throw new Error(`--gate runs whole parts. Run it without ${narrowedBy.join(', ')}.`)
  return { help, gate, seed, narrowedBy, entries: select(gate ? GATE : positionals, entries) }
}
