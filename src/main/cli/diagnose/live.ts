/** `quorate diagnose TARGET` */
import { existsSync } from 'node:fs'
import { VIA_SSH_TIMEOUT_MS } from '#contract/attaching'
import { SILENT_CODES } from '#contract/engines'
import { RECORDING_LIMITS } from '#contract/recordings'
import { isContainerAddress, ok, parseDuration, splitAddresses, UNIT_MS } from '#core/base'
import { defaultNameOf, requiresPassword, withAbsolutePaths } from '../attached-clusters'
import { diagnoseContainers } from '../containers'
import type { Calls } from '../context'
import { NAME_THE_ENGINE, withDetectedEngine } from '../detect-address'
import { findCluster } from '../find-cluster'
import { abort, must, type Outcome } from '../outcome'
import { sshOptions } from '../ssh-options'
import { hasDeclaredClusters } from '../status-command'
import { EXAMPLE_ADDRESS, readTarget, type AddressTarget } from '../target'
import { useTunnels, withNamedContext } from '../tunnels'
import { allowHosts, findHosts, reuseServices, withPeersOn, type AllowedHosts, type Unread } from './hosts'
import { withOwnConsole } from './own-console'
import { report } from './report'
import type { Request } from './request'
import { readAndWatch } from './watch'

interface LiveRequest extends Request {
  readonly hosts: AllowedHosts
  readonly watchMs: number
  readonly sinceMs: number
  readonly isUnattached?: true
}

const PATIENTLY = { timeoutMs: Math.max(VIA_SSH_TIMEOUT_MS, RECORDING_LIMITS.timeoutMs) }
const EXAMPLES = `For example: quorate diagnose ${EXAMPLE_ADDRESS}, or quorate diagnose --logs FILE`
const USE_AN_ADDRESS =
  'To diagnose a cluster without attaching it, specify a member as HOST:PORT, or compose://PROJECT.'

async function examine(request: LiveRequest, calls: Calls, clusterId: string, isStored = false): Promise<Outcome> {
  const { hosts, watchMs, sinceMs, progress, isUnattached = false } = request
  async function readPast(): Promise<Unread[]> {
    const ofHosts = hosts.names.length > 0 ? await allowHosts(calls, clusterId, hosts) : []
    return [...ofHosts, ...(await calls.call('incidents.catchUp', { clusterId, sinceMs }, PATIENTLY)).unread]
  }
  const { through: address } = request.context.flags
  if (address !== undefined) {
    const cluster = (await calls.call('clusters.list', {})).find(({ id }) => id === clusterId)?.name
    await calls.call('resources.add', { kind: 'entry', spec: { cluster, address, name: `--through ${address}` } })
  }
  progress('Finding the members and their logs')
  const unread = await (isStored ? readPast() : readAndWatch(calls, clusterId, readPast, { watchMs, progress }))
  return report(request, calls, { clusterId, sinceMs, isStored, isUnattached, unread })
}

async function attach(calls: Calls, { target: given, ifAsked }: AddressTarget, hosts: AllowedHosts): Promise<string> {
  const named = withAbsolutePaths(await withNamedContext(given))
  const target = { ...named, auth: ifAsked && (await requiresPassword(calls, named)) ? ifAsked : named.auth }
  const name = defaultNameOf(target)
  const maySeekPeers = hosts.names.length > 1 && target.endpoints.length === 1
  const attached = await calls.attempt('engines.attach', { name, target, allowDown: !maySeekPeers }, PATIENTLY)
  if (attached.ok || !maySeekPeers || !SILENT_CODES.includes(attached.error.code)) return must(attached).id
  const widened = await withPeersOn(hosts, target)
  return (await calls.call('engines.attach', { name, target: widened, allowDown: true }, PATIENTLY)).id
}

async function examineDeclared(request: LiveRequest, name: string, file: string): Promise<Outcome> {
  const declared = await (await import('./declared')).readDeclared(file, name, request.environment)
  const services = new Map(declared.members.flatMap(([key, { service }]) => (service ? [[key, service] as const] : [])))
  return withOwnConsole(request, null, async (calls) => {
    const input = { name: declared.name, target: declared.target, allowDown: true }
    const { id } = await calls.call('engines.attach', input, PATIENTLY)
    await reuseServices(calls, id, services)
    return examine(request, calls, id)
  })
}

/** A running console has watched already, and holds the passwords. */
async function examineNamed(request: LiveRequest, name: string): Promise<Outcome> {
  const { context, hosts } = request
  const found = findCluster(await context.call('clusters.list', {}), name, 'attached')
  const { isEmbedded } = await context.connect()
  if (!found.ok && existsSync(name)) abort('usage', `${name} is a file.`, 'To read the file as a log, add --logs.')
  if (!found.ok && isEmbedded && hasDeclaredClusters(context.flags.data))
    abort('not-found', found.error.message, 'If a configuration file declares the cluster, add --config FILE.')
  if (!found.ok) abort(found.error.code, found.error.message, `${found.error.hint ?? ''} ${USE_AN_ADDRESS}`)
  const { id: clusterId, name: fullName, isDeclared } = found.value
  const needsOwnConsole = hosts.names.length > 0 || context.flags.through !== undefined
  if (!isEmbedded && !needsOwnConsole) return examine(request, context, clusterId, true)
  const { configFile } = await context.call('system.status', {})
  if (isDeclared && configFile !== undefined) return examineDeclared(request, fullName, configFile)
  const { services } = await context.call('operations.settings', { clusterId })
  return withOwnConsole(request, clusterId, async (calls) => {
    // This call waits for the first polls.
    await calls.call('clusters.status', {}, PATIENTLY)
    await reuseServices(calls, clusterId, new Map(Object.entries(services)))
    return examine(request, calls, clusterId)
  })
}

export async function diagnoseLive(given: Request, [text, another]: readonly string[]): Promise<Outcome> {
  const { context, environment, progress } = given
  const { flags } = context
  if (another !== undefined && flags.hosts !== undefined)
    abort('usage', 'Specify only one cluster.', 'Separate addresses and hosts with commas, as in --hosts db1,db2,db3')
  if (text === undefined || another !== undefined)
    abort('usage', 'Specify one cluster, or log files after --logs.', EXAMPLES)
  const { sshConfig } = sshOptions(flags)
  const config = sshConfig === undefined ? {} : { sshConfig }
  const hosts = await findHosts([...new Set(splitAddresses(flags.hosts ?? ''))], sshConfig)
  const watchMs = must(parseDuration(flags.for, { bare: 's', minMs: UNIT_MS.s, maxMs: UNIT_MS.h }))
  const request = { ...given, hosts, watchMs, sinceMs: given.sinceMs ?? Date.now() - UNIT_MS.d }
  const unattached = { ...request, isUnattached: true } as const
  progress('Connecting')
  if (isContainerAddress(text))
    return withOwnConsole(request, null, (calls) =>
      diagnoseContainers(request, calls, text, (clusterId) => examine(unattached, calls, clusterId)),
    )
  const address = await withDetectedEngine(text, flags, flags.data, environment)
  if (!address.ok && address.error.code === 'unreachable') abort('unreachable', address.error.message, NAME_THE_ENGINE)
  const { sshConfig: _ofHosts, ...direct } = flags
  const target = must(await readTarget(must(address), flags.via === undefined ? direct : flags, environment))
  // A first connection records the key. The console reports any failure.
  for (const via of flags.acceptNew ? [...hosts.names, flags.via ?? []].flat() : [])
    await useTunnels({ via, ...config }, flags, undefined, () => Promise.resolve(ok(null)))
  if (flags.config !== undefined) {
    if (target.kind !== 'named') abort('usage', '--config takes the name of a cluster, not an address.')
    return examineDeclared(request, target.name, flags.config)
  }
  if (target.kind === 'named') return examineNamed(request, target.name)
  return withOwnConsole(request, null, async (calls) => examine(unattached, calls, await attach(calls, target, hosts)))
}
