/** A server as it is set up on its host: its options, its files, and how to make it start read-only. */
import path from 'node:path'
import type { Explanation } from '#contract/plans'
import { errorText, present, t } from '#core/base'
import { PRIVILEGES, shellQuote } from '#main/ssh/shell'
import { factsOf } from '#console/operations/member-facts'
import type { Locator, Named, Repair, Target } from '#console/operations/repair/hook'
import { isKnownByAddress } from '#console/operations/unidentified'
import { assertNotContained, directoryOf } from '#console/operations/repair/host'
import { addressOf } from '#console/operations/repair/address'
import { appendSetting, unknownConfiguration, type Preparation } from '#console/operations/repair/start-role'
import { hostStep } from '#console/operations/repair/steps'
import { OperationError, type ClusterSnapshot } from '#console/operations/verb'
import type { SqlContext, SqlControl } from './control'
import { FACTS } from './facts'
import type { RepairDialect, StoredOptions } from './repair-dialect'
import {
  isOn,
  MissingProgram,
  readLaunch,
  readOptions,
  readPidFile,
  runnerOf,
  seriesOf,
  type Launch,
} from './start-options'
import type { Member } from './state'

const USUAL = { datadir: '/var/lib/mysql', port: '3306' }
/** The path is the last argument. */
export const TRY = `${PRIVILEGES}\ntry() { for q_last; do :; done; as_reader "$q_last" "$@" 2>/dev/null; }`

export interface Installation {
  readonly launch: Launch
  readonly options: StoredOptions
  readonly directory: string
  readonly proof: string
}

export const memberIn = ({ moment }: ClusterSnapshot, { id }: Named): Member =>
  present(
    moment.expected.find((each) => each.id === id),
    'the runner has resolved the member',
  )

export const isSet = (options: StoredOptions, name: string): boolean =>
  options[name] !== undefined && isOn(options[name]) === true

export const datadirOf = (options: StoredOptions): string =>
  path.posix.resolve('/', options['datadir']?.value ?? USUAL.datadir)

/** For data that does not name its server. */
export function addressProof({ cluster, member }: Repair, options: StoredOptions): string {
  const { host, port } = addressOf(cluster, member.id)
  return `has_address ${shellQuote(host)} && [ ${shellQuote(options['port']?.value ?? USUAL.port)} = ${Number(port)} ] ||
  fail 'This is not the server at' ${shellQuote(`${host}:${port}`)}'.'`
}

/** `known` is how it was launched when the plan was made. Throws an OperationError unless it is this member's. */
export async function readInstallation(
  context: SqlContext,
  dialect: RepairDialect,
  repair: Repair,
  known?: Launch,
): Promise<Installation> {
  const [{ cluster, service, leader }, member] = [repair, memberIn(repair.cluster, repair.member)]
  // These two refuse a container and an unreachable host in their own words.
  assertNotContained(repair)
  await context.shell(member.id, 'true')
  const run = runnerOf(context, member, TRY)
  const unknown = (error: unknown): never => {
    if (!(error instanceof MissingProgram)) throw unknownConfiguration(repair)
    throw new OperationError({
      message: t`Quorate cannot read ${member.name}’s options. ${errorText(error)}`,
      advice: t`Install it on the member’s host, or in its image.`,
    })
  }
  const pidFile = known ? null : await readPidFile(context, cluster, member).catch(() => null)
  const launch = known ?? (await readLaunch(run, { ...service, pidFile }).catch(unknown))
  const groups = dialect.optionGroups(seriesOf(cluster, member) || seriesOf(cluster, leader ?? member))
  const options = Object.fromEntries(await readOptions(run, { ...launch, groups }).catch(unknown))
  const proof = `[ "$(readlink -m ${shellQuote(datadirOf(options))})" = "$dir" ] || fail "Its options name another directory than $dir."
${dialect.proof(repair, options)}`
  return { launch, options, directory: directoryOf(repair, datadirOf(options)), proof }
}

/** Null if the server names the index of its binary logs itself, in its data directory. */
export function indexOf(options: StoredOptions): string | null {
  const [base, index] = [options['log_bin'], options['log_bin_index']?.value]
  const name = index ?? (base?.value && isOn(base) === null ? base.value.replace(/\.[^./]*$/, '') : null)
  return name === null ? null : path.posix.resolve(datadirOf(options), /\.[^./]*$/.test(name) ? name : `${name}.index`)
}

/** Its scripts have the programs as variables, and `logs`, which prints the binary logs, the oldest first. */
export function targetOf(
  { programs }: RepairDialect,
  repair: Repair,
  { options, directory, proof }: Omit<Installation, 'launch'>,
): Target {
  const [index, folder] = [indexOf(options), factsOf(repair, FACTS).binDir[0]?.value]
  const configured = options['datadir'] && datadirOf(options)
  const prelude = `${folder === undefined ? '' : `PATH=${shellQuote(`${folder}:${folder}/../bin:${folder}/../scripts`)}:$PATH`}
program() { for name; do found=$(command -v "$name") && readlink -f "$found" && return; done; echo "$1"; }
${Object.entries(programs)
  .map(([variable, names]) => `${variable}=$(program ${names})`)
  .join('; ')}
index=${index === null ? `$(find "$dir" -maxdepth 1 -name '*.index' ! -name '*relay*' 2>/dev/null)` : shellQuote(index)}
logs() { [ ! -f "$index" ] || while read -r log; do (cd "$dir" && readlink -m -- "$log"); done <"$index"; }`
  return { ...repair, directory, configured, proof, prelude }
}

/** A server that has never responded has no id to look for. */
export const proverOf = (dialect: RepairDialect, { cluster, member }: Repair): RepairDialect =>
  isKnownByAddress(memberIn(cluster, member)) ? { ...dialect, proof: addressProof } : dialect

export const locatorOf =
  (dialect: RepairDialect): Locator<SqlControl> =>
  async (context, repair) =>
    targetOf(dialect, repair, await readInstallation(context, proverOf(dialect, repair), repair))

export const argumentsOf = ({ launch }: Installation): string =>
  // The last word may be the descriptor of a redirection.
  launch.args
    .filter((each, i, all) => i < all.length - 1 || !/^\d$/.test(each))
    .map(shellQuote)
    .join(' ')

/** Returns the options of the fence that it lacks, each with the file that can override it. */
function missingOptions(
  { fence }: RepairDialect,
  { options }: Installation,
): { name: string; line: string; file: string | undefined }[] {
  const main = [options['defaults_file']?.value, options['server_id']?.origin, options['datadir']?.origin]
  return Object.entries(fence).flatMap(([name, value]) => {
    const file = (options[name] ? [options[name].origin] : main).find((each) => each?.startsWith('/'))
    const willDo = file === undefined && name === 'super_read_only' && isSet(options, 'read_only')
    return willDo || isSet(options, name) === value ? [] : { name, line: `${name}=${value ? 'ON' : 'OFF'}`, file }
  })
}

const startsWritable = ({ member: { name } }: Repair, line: string): Explanation => ({
  message: t`${name} would start without ${line}, and could accept writes.`,
  advice: t`Add --${line} to the member’s start command, and make a new plan.`,
})

/** Makes a stopped server start read-only. The last step reads its options again. */
export function fence(dialect: RepairDialect, target: Target, installation: Installation): Preparation<SqlControl> {
  const [{ name }, missing] = [target.member, missingOptions(dialect, installation)]
  const additions = missing.flatMap(({ name: option, line, file }) =>
    file === undefined ? [] : appendSetting<SqlControl>(target, option.replaceAll('_', '-'), file, ['[mysqld]', line]),
  )
  const stuck = missing.find(({ file }) => file === undefined)
  const title = t`Make sure that ${name} starts read-only`
  const persist = hostStep<SqlControl>(target, {
    id: 'fence',
    title,
    script: `unused\n${dialect.fencePersisted ?? ''}`,
  })
  return {
    conditions: [
      ...additions.flatMap(({ conditions }) => conditions),
      {
        code: 'starts-read-only',
        text: t`${name} can start read-only`,
        check: () => (stuck ? startsWritable(target, stuck.line) : null),
      },
    ],
    steps: [
      ...additions.flatMap(({ steps }) => steps),
      {
        ...persist,
        async send(context) {
          await persist.send?.(context)
          const reason = await whyUnfenced(context, dialect, target, installation)
          if (reason !== null) throw new OperationError(reason)
        },
      },
    ],
  }
}

export async function whyUnfenced(
  context: SqlContext,
  dialect: RepairDialect,
  repair: Repair,
  { launch }: Installation,
): Promise<Explanation | null> {
  const [missing] = missingOptions(dialect, await readInstallation(context, dialect, repair, launch))
  return missing === undefined ? null : startsWritable(repair, missing.line)
}
