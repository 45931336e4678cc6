/** Finds the start option with which a server would form a group of its own, instead of joining the others. Pure. */
import type { Explanation } from '#contract/plans'
import { t } from '#core/base'
import { launchOf } from '#console/operations/deployment'
import type { Repair } from '#console/operations/repair/hook'
import type { StoredOptions } from './repair-dialect'
import { BOOTSTRAP_COMMAND, isOn } from './start-options'

/** Returns the option and where it is set, or undefined if the server would join. */
export function bootstrapOptionOf(service: Repair['service'] | undefined, options: StoredOptions): string | undefined {
  const [command] = BOOTSTRAP_COMMAND.exec(launchOf(service ?? {})) ?? []
  if (command !== undefined) return command
  const address = options['wsrep_cluster_address']
  if (address && /^gcomm:\/\/,*(\?|$)/.test(address.value)) return `wsrep_cluster_address=gcomm:// (${address.origin})`
  const flag = options['group_replication_bootstrap_group']
  return flag && isOn(flag) ? `group_replication_bootstrap_group=ON (${flag.origin})` : undefined
}

export function whyStartsAlone({ member: { name }, service }: Repair, options: StoredOptions): Explanation | null {
  const option = bootstrapOptionOf(service, options)
  if (option === undefined) return null
  return {
    message: t`${name} would bootstrap a separate cluster, because it starts with ${option}.`,
    advice: t`Change that option first, so that ${name} joins the other members.`,
  }
}
