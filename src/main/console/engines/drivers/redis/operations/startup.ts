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

export async function readStartup(control: RedisControl): Promise<Startup> {
  const [info, statistics] = [
    await control.info(),
    parseFields(parseString(await control.read('info', 'commandstats'))),
  ]
  const count = (command: string, name: string): number =>
    Number(new RegExp(`\\b${name}=(\\d+)`).exec(statistics.get(`cmdstat_${command}`) ?? '')?.[1] ?? 0)
  return {
    file: info.get('config_file') ?? '',
    pid: numericField(info, 'process_id', 0),
    hasChangedSource: ['replicaof', 'slaveof', 'failover'].some(
      (each) => count(each, 'calls') > count(each, 'failed_calls'),
    ),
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
      : t`The start command of ${name} has --replicaof, which overrides its configuration file. Update it, or a restart brings back the role that it names.`,
  )
}
