/** Offers to make an entry point of an address that was attached as a member. */
import { commandLine } from '#contract/receivers'
import { english } from '#core/base'
import type { Calls } from './context'
import { pasteable } from './pasteable'

export function entryAddCommand(cluster: string, address: string, ...flags: string[]): string {
  return pasteable(commandLine(['quorate', 'entry', 'add', cluster, address, ...flags]))
}

/** Returns a text for each such address, which ends in the command. */
export async function proxyOffers({ attempt }: Calls, clusterId: string): Promise<string[]> {
  const offers = await attempt('setup.proxies', { clusterId })
  return (offers.ok ? offers.value : []).map(({ text, cluster, address, to }) => {
    const flags = to === 'primary' ? [] : ['--to', to]
    return `${english(text)} To add the entry point: ${entryAddCommand(cluster, address, ...flags)}`
  })
}
