// The command line of `npm run nightly`.
import { parseArgs } from 'node:util'
import { GATE } from './gate.mjs'

export const USAGE = `Usage: npm run nightly -- [PART [ENGINE ...] ...] [OPTION ...]
  --changed    Run the parts whose guarded paths have changed since their last clean pass
  --gate       Run what the release gate still needs; exit code 0 once all have passed
  --stale      Run what has never run, then the oldest; needs --minutes
  --minutes N  With one of those three, run only what fits into N minutes
  --ledger     Run nothing: print the last results, or what --changed or --gate would run
  --seed N,N   Play these rounds of the part nemesis, instead of its fixed ones
  --seed new   Search with new seeds`

const OPTIONS = {
  help: { type: 'boolean', short: 'h' },
  ledger: { type: 'boolean' },
  changed: { type: 'boolean' },
  gate: { type: 'boolean' },
  stale: { type: 'boolean' },
  minutes: { type: 'string' },
  seed: { type: 'string' },
}
const MODES = ['changed', 'gate', 'stale']
const MINUTES_MAX = 7 * 24 * 60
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
      throw new Error(`${mistake}. The parts and their engines:\n${listParts(entries)}`)
    })
  return words.length === 0 ? entries.filter(({ isByName }) => !isByName) : [...new Set(selected)]
}

/** Throws an error that can be shown. `narrowedBy` names what keeps the run out of the ledger. */
export function parseOptions(args, entries, env) {
  const { values, positionals, tokens } = parseArgs({ args, options: OPTIONS, strict: false, tokens: true })
  for (const { name, rawName, value } of tokens.filter(({ kind }) => kind === 'option')) {
    if (!Object.hasOwn(OPTIONS, name)) throw new Error(`There is no option ${rawName}.`)
    if ((OPTIONS[name].type === 'string') !== (value !== undefined))
      throw new Error(`${rawName} ${value === undefined ? 'needs a' : 'takes no'} value.`)
  }
  const { help = false, ledger = false, minutes, seed } = values
  const [mode, otherMode] = MODES.filter((name) => values[name])
  if (otherMode) throw new Error(`--${mode} and --${otherMode} each choose what runs. Give one of them.`)
  if (mode === 'gate' && positionals.length > 0)
    throw new Error('--gate is a fixed set, and takes no part. Run a piece of it with --gate --minutes 30')
  if (minutes !== undefined && !(/^\d*\.?\d+$/.test(minutes) && Number(minutes) > 0 && Number(minutes) <= MINUTES_MAX))
    throw new Error(`--minutes takes a number above 0 and up to ${MINUTES_MAX}, not "${minutes}".`)
  if (!mode && minutes !== undefined)
    throw new Error('--minutes and one of --changed, --gate or --stale go together: --gate --minutes 30')
  if (mode === 'stale' && minutes === undefined)
    throw new Error('--stale and --minutes go together: --stale --minutes 30')
  if (ledger && (minutes !== undefined || seed !== undefined))
    throw new Error('--ledger runs nothing, and combines only with --changed or --gate.')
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
  if (mode && !ledger && narrowedBy.length > 0)
    throw new Error(`--${mode} runs whole parts. Run it without ${narrowedBy.join(', ')}.`)
  const budgetSeconds = minutes === undefined ? null : Number(minutes) * 60
  const selected = select(mode === 'gate' ? GATE : positionals, entries)
  return { help, ledger, mode, budgetSeconds, seed, narrowedBy, entries: selected }
}
