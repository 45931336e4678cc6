/** What DNS, the HTTP checks and Consul read. */
import { isUnspecifiedHost, parseServiceAddress, type DiscoveryName, type Query } from '#contract/discovery'
import { isLoopbackHost } from '#contract/loopback'
import { t, TextError, type HostPort } from '#core/base'
import { sshHostOf, type Answer } from '#core/observe'
import type { ResolveResult } from '../../clusters/resolver/cluster-resolutions'
import type { Named } from './labels'

export interface Directory {
  names(): readonly DiscoveryName[]
  /** Finds a label, or a cluster's id. */
  find(label: string): Named | undefined
  resolve(query: Query): ResolveResult
}

export interface RunningPublisher {
  /** Called after an answer may have changed. */
  readonly refresh?: () => void
  /** `withdraws`: it is being turned off, and not merely stopped with the console. */
  readonly close: (withdraws: boolean) => void | Promise<void>
}

/** A loopback address behind a tunnel is that of another machine. Here it would lead to the wrong server. */
export function isPublishable(host: string, { via }: Pick<Answer, 'via'>): boolean {
  const viaHost = via === null ? 'localhost' : sshHostOf(via)
  return (
    !isUnspecifiedHost(host) && (!isLoopbackHost(host) || isLoopbackHost(parseServiceAddress(viaHost)?.host ?? viaHost))
  )
}

/** Returns the endpoints whose addresses other machines may be given. */
export const publishableEndpoints = (answer: Answer): (Answer['endpoints'][number] & HostPort)[] =>
  answer.endpoints.flatMap((endpoint) => {
    const address = parseServiceAddress(endpoint.address)
    return address !== null && isPublishable(address.host, answer) ? [{ ...endpoint, ...address }] : []
  })

export const listenError = ({ host, port }: HostPort, { code, message }: NodeJS.ErrnoException): Error =>
  new TextError(
    code === 'EADDRINUSE'
      ? t`Port ${port} on ${host} is in use.`
      : t`Port ${port} on ${host} cannot be opened (${code ?? message}).`,
  )
