/** Settles what an address leaves open: an engine or its fork, which share a scheme. */
import { plaintextOptionsOf, type Target } from '#contract/engines'
import { TextError, textOf } from '#core/base'
import { loadTls } from '../connection/tls'
import type { TlsTrust } from '../connection/tls-trust'
import { withTunnel } from '../connection/tunnel'
import { engineOf } from '../driver-table'
import type { MemberClient } from '../engine'
import { CONNECTION_TEST_TIMEOUT_MS } from '../limits'
import type { Tunnels } from '../ports'

/** The options are those of the engine that the address named. Only a choice of plaintext means the same to both. */
export function asFork({ options, ...target }: Target, fork: string): Target {
  const kept = plaintextOptionsOf(options)
  return { ...target, engine: fork, ...(Object.keys(kept).length > 0 && { options: kept }) }
}

/** Returns the target of the fork if the first member to respond runs that. Contacts nobody if it has no fork. */
export async function withActualEngine(
  target: Target,
  tunnels: Tunnels | null,
  nowMs: number,
  timeoutMs = CONNECTION_TEST_TIMEOUT_MS,
  trust?: TlsTrust,
): Promise<Target> {
  const engine = engineOf(target)
  const fork = engine?.fork
  if (engine === null || fork === undefined) return target
  const [tls, driver] = await Promise.all([loadTls(target.tls, nowMs), engine.driver()])
  if (!tls.ok) return target
  const members: MemberClient[] = []
  const verdicts = target.endpoints.map((endpoint) =>
    withTunnel(tunnels, endpoint, async (tunnel) => {
      const { auth, options } = target
      const member = driver.connect(endpoint, { tls: tls.value, trust, auth, options, tunnel })
      members.push(member)
      const outcome = await member.poll(timeoutMs, []).finally(() => member.close())
      if (outcome.ok) return target
      if (outcome.connectionError.otherEngine === fork) return asFork(target, fork)
      throw new TextError(textOf(outcome.connectionError, 'message'))
    }),
  )
  const actual = await Promise.any(verdicts).catch(() => target)
  for (const member of members) member.close()
  return actual
}
