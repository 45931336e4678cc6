/** `npm run replay -- --perturb`: runs the chosen variants, and prints their scorecard. */
import { present, truncate } from '#core/base'
import { GRADES, isWorse, type Grade } from '../grade'
import { exitWithUsage, readOptions } from '../options.mjs'
import { forbidConnections } from '../replay'
import { tableRow } from '../scorecard'
import { isChosen, SITUATIONS } from '../situations'
import { installVirtualTime } from '../virtual-time'
import { formatCards } from './card'
import { ROWS, type Row, type Way } from './change'
import { judge } from './oracle'
import { outcomeOf, type Outcome } from './outcome'
import { readTape, TAPE_NAMES } from './shelf'
import { CHANGES, nameOf, randomFor, variantNamed, variantsOf, type Variant } from './variants'

/** The tapes have every kind of change to files, and the single variants add those to a console's view. */
const QUICK = [
  'postgres.bad-setting',
  'sentinel.kill',
  'etcd.bad-setting',
  ...['noise', 'borrowed'].map((kind) => `postgres.revoked-grant/late/${kind}/1`),
  ...['kernel', 'no-log', 'no-host', 'no-grant', 'clone'].map((kind) => `postgres.kill/late/${kind}/1`),
  'etcd.kill/closed/no-field/1',
  ...['cpu', 'twin', 'twin-cpu'].map((kind) => `mariadb.administration/late/${kind}/1`),
]
const REASON_CHARACTERS_MAX = 400

const options = readOptions()
const results: { row: Row; grade: Grade }[] = []
let hasFailed = false

function fail(text: string): void {
  hasFailed = true
  console.log(text)
}

function variantsFor(filter: string): Variant[] {
  const named = variantNamed(filter)
  const variants = named
    ? TAPE_NAMES.flatMap((name) => (name === named.tapeName ? named : []))
    : TAPE_NAMES.filter((name) => isChosen(name, [filter])).flatMap(variantsOf)
  if (variants.length === 0) exitWithUsage(`No variant matches ${filter}.`)
  return variants
}

function chosenVariants(): Variant[] {
  const filters: string[] = options.quick ? QUICK : options.names
  const changes: string[] | undefined = options.change?.split(',')
  for (const each of changes ?? [])
    if (![...ROWS, ...Object.keys(CHANGES)].includes(each)) exitWithUsage(`There is no change ${each}.`)
  return (filters.length > 0 ? filters.flatMap(variantsFor) : TAPE_NAMES.flatMap(variantsOf)).filter(
    ({ tapeName, way, kind }) =>
      way === (options.mode ?? way) &&
      !(options.skip && isChosen(tapeName, [options.skip])) &&
      (changes?.some((each) => each === kind || each === CHANGES[kind]?.row) ?? true),
  )
}

async function check(name: string, variants: readonly Variant[]): Promise<void> {
  const tape = readTape(name)
  const truth = present(tape.truth ?? SITUATIONS[name], `${name} is listed in test/tapes/situations`)
  const references = new Map<Way, Outcome>()
  for (const variant of variants) {
    const { way, kind } = variant
    const { row, apply } = present(CHANGES[kind], `${kind} is a kind of change`)
    const changed = apply({ name, tape, way }, randomFor(nameOf(variant)))
    if (changed === null) continue
    const unchanged = references.get(way) ?? (await outcomeOf(tape, way))
    references.set(way, unchanged)
    const reference = row === 'unchanged' ? null : unchanged
    const outcome = reference ? await outcomeOf(changed.tape, way) : unchanged
    const [grade, reason] = judge(outcome, { tape, truth, reference, row, way, changed })
    results.push({ row, grade })
    if (isWorse(grade, 'unknown'))
      fail(`${grade.toUpperCase()}: ${nameOf(variant)}: ${truncate(reason, REASON_CHARACTERS_MAX)}`)
    if (!options.show) continue
    console.log(`# ${nameOf(variant)}: ${grade === 'right' ? 'same' : grade}\n${changed.description}`)
    if (reference) console.log(`Unchanged:\n${formatCards(reference, tape)}`)
    console.log(`Variant:\n${formatCards(outcome, tape)}\n`)
  }
}

function printScorecard(): void {
  console.log(tableRow(`${results.length} variants`, ['variants', 'same', ...GRADES.slice(1)]))
  for (const row of ROWS) {
    const own = results.filter((each) => each.row === row)
    console.log(
      tableRow(row, [own.length, ...GRADES.map((grade) => own.filter((each) => each.grade === grade).length)]),
    )
  }
}

const variants = chosenVariants()
installVirtualTime()
forbidConnections(fail)
for (const [name, own] of Map.groupBy(variants, ({ tapeName }) => tapeName)) await check(name, own)
printScorecard()
process.exitCode = hasFailed ? 1 : 0
