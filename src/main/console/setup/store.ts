/** Finds the coordination store of a cluster, attaches it, and records the dependency. */
import * as v from 'valibot'
import { targetOfDraft } from '#contract/attaching'
import { addressOf, endpointSchema, type Target } from '#contract/engines'
import { fail, joined, ok, t, textOf, type Result } from '#core/base'
import { addressHostOf } from '#core/observe'
import { isLocalUser } from '#wire/handlers'
import { shellQuote } from '#main/ssh/shell'
import { engineOf } from '../engines'
import type { Attachment } from '../engines/attach/attachment'
import type { StoreAddress } from '../engines/setup'
import type { HostName } from '../hosts/member-hosts'
import { attach, attachedAt, freeName, withAllMembers } from './attach'
import { bestWay, targetsAt } from './routes'
import { setupOf, type Step } from './session'

const ENDPOINTS_MAX = 9

interface NamedStore extends StoreAddress {
  /** The host whose file names it. */
  readonly host?: HostName
}

const routeOf = ({ record: { target } }: Attachment): Pick<Target, 'via' | 'sshConfig' | 'kubeconfig'> => ({
  ...(target.via !== undefined && { via: target.via }),
  ...(target.sshConfig !== undefined && { sshConfig: target.sshConfig }),
  ...(target.kubeconfig !== undefined && { kubeconfig: target.kubeconfig }),
})

async function reportedStore({ call }: Step, cluster: Attachment): Promise<NamedStore | null> {
  const { storeEndpoints } = await cluster.engine.driver()
  const endpoints = [...new Set(cluster.observed.moment().observations.flatMap((each) => storeEndpoints?.(each) ?? []))]
  const isOnOwnHost = cluster.endpoints.every((each) => addressHostOf(each) === undefined)
  for (const endpoint of endpoints.filter((each) => isOnOwnHost || addressHostOf(each)).slice(0, ENDPOINTS_MAX)) {
    const found = await call('engines.recognise', { endpoint, tls: null, ...routeOf(cluster) })
    if (found.ok && found.value.engine !== null) return { ...found.value, engine: found.value.engine, endpoints }
  }
  return null
}

/** Reads only on hosts that the user has named or approved. */
async function configuredStore(
  { session, hosts, caller, signal }: Step,
  cluster: Attachment,
): Promise<NamedStore | null> {
  const store = (await setupOf(cluster.engine))?.store
  if (store === undefined || !isLocalUser(caller)) return null
  const services = session.readings
    .filter(({ clusterId }) => clusterId === cluster.info.id)
    .map(({ service }) => service)
  for (const host of [session.chosen?.origin, ...services]) {
    if (host?.configFile === undefined) continue
    const file = shellQuote(host.configFile)
    const script = `as_reader ${file} cat ${file} 2>/dev/null | awk ${shellQuote(store.filter)}`
    const read = await hosts.members.read(host, script, { signal, charactersMax: 16_384 })
    const found = read.ok ? store.parse(read.value.output) : null
    if (found !== null) return { ...found, host }
  }
  return null
}

async function waysToStore(cluster: Attachment, { engine, endpoints, isSecure, host }: NamedStore): Promise<Target[]> {
  const valid = endpoints.filter((each) => v.is(endpointSchema, each)).slice(0, ENDPOINTS_MAX)
  const target = targetOfDraft({ engine, endpoints: valid, security: isSecure ? 'full' : 'plain' })
  if (valid[0] === undefined) return []
  // A loopback address in a file means the host of that file.
  const sharesRoute = host === undefined || valid.every((each) => addressHostOf(each))
  return [
    ...(sharesRoute ? [{ ...target, ...routeOf(cluster) }] : []),
    ...(host === undefined ? [] : await targetsAt(host, valid[0], target)),
  ]
}

/** Returns the store's id, or null if nothing names it. */
async function attachStore(step: Step, cluster: Attachment): Promise<Result<string | null>> {
  // A store in the same project has been attached with it.
  if (cluster.record.target.compose) return ok(null)
  const store = (await reportedStore(step, cluster)) ?? (await configuredStore(step, cluster))
  const engine = store && engineOf(store)
  const ways = store === null ? [] : await waysToStore(cluster, store)
  if (store === null || engine === null || ways.length === 0) return ok(null)
  const known = attachedAt(step, ways)
  if (known !== undefined) return ok(known)
  const name = freeName(step, `${cluster.info.name}-${engine.id}`)
  const attached = await attach(step, { name, target: withAllMembers(await bestWay(step, [ways])) })
  if (attached.ok) return attached
  const address = addressOf(engine, ways[0]?.endpoints.join(',') ?? '', store.isSecure)
  return fail(
    attached.error.code,
    joined(t`The coordination store was not attached.`, textOf(attached.error, 'message')),
    t`Attach ${address} with its login and certificates, and then repeat this setup.`,
  )
}

export async function linkStore(step: Step, cluster: Attachment): Promise<Result<unknown>> {
  const { dependencies } = step.engines
  const clusterId = cluster.info.id
  if (dependencies.dependencyOf(clusterId) !== null || !(await dependencies.needsStore(clusterId))) return ok()
  const proven = await dependencies.storeOf(clusterId)
  const store = proven === null ? await attachStore(step, cluster) : ok(proven)
  return store.ok && store.value !== null ? step.call('dependencies.set', { clusterId, on: store.value }) : store
}
