/** What is known about the role in which a server starts. It overwrites its arguments, so its process does not tell. */
import { t, type Translations } from '#core/base'
import type { ClusterSnapshot } from '#console/operations/verb'
import { numericField, parseFields, parseString } from '../fields'
import type { Roles } from './candidate'
import type { RedisControl } from './control'

export interface Startup {
  /** Empty without a configuration file. */
  readonly file: string
  readonly pid: number
  /** A command has changed its role or its primary since it started. */
  readonly hasChangedSource: boolean
}

/** Returns how often each command has succeeded since the server started. */
export async function readCommandCounts(control: RedisControl): Promise<(command: string) => number> {
  const statistics = parseFields(parseString(await control.read('info', 'commandstats')))
  return (command) => {
    const counts = parseFields(statistics.get(`cmdstat_${command}`) ?? '', ',', '=')
    return numericField(counts, 'calls', 0) - numericField(counts, 'failed_calls', 0)
  }
}

export async function readStartup(control: RedisControl): Promise<Startup> {
  const info = await control.info()
  const callsOf = await readCommandCounts(control)
  return {
    file: info.get('config_file') ?? '',
    pid: numericField(info, 'process_id', 0),
    hasChangedSource: ['replicaof', 'slaveof', 'failover'].some((each) => callsOf(each) > 0),
  }
}

/** An argument overrides the configuration file. Null if the command has none. */
export function roleInCommand(start: string): 'primary' | 'replica' | null {
  const source = [...start.matchAll(/--(?:replicaof|slaveof)[\s'"]+([^\s'"]+)/gi)].at(-1)?.[1]
  return source === undefined ? null : source.toLowerCase() === 'no' ? 'primary' : 'replica'
}

/** Names the members whose start command would undo a switchover. */
export function argumentWarnings(
  { services }: ClusterSnapshot,
  { primary, candidate, bystanders }: Roles,
): Translations[] {
  return [primary, candidate, ...bystanders].flatMap(({ id, name }) =>
    roleInCommand(services[id]?.start ?? '') === null
      ? []
      : t`${name}’s start command has --replicaof, which overrides its configuration file. Update the command, or a restart will bring back the role that the command specifies.`,
  )
}
