/**
 * `quorate cluster attach ADDRESS`, `detach` and `forget`: commands for externally managed clusters, sent to the
 * console of the data directory.
 */
import path from 'node:path'
import { filterByName, isSameName } from '#core/base'
import { VIA_SSH_TIMEOUT_MS } from '#contract/attaching'
import type { ClusterInfo } from '#contract/clusters'
import {
  isUnverifiedStep,
  kubernetesAddressesOf,
  resourceAddressOf,
  SILENT_CODES,
  type PasswordFiles,
  type Target,
} from '#contract/engines'
import { CLUSTER_NAME_CHARACTERS_MAX } from '#contract/fields'
import { commandLine } from '#contract/receivers'
import type { ConsoleClient } from '#wire/client'
import type { Calls, Context } from './context'
import { EXIT } from './exit-codes'
import { must, failed, printed, type Outcome } from './outcome'
import { pasteable } from './pasteable'
import { proxyOffers } from './proxy-offers'
import { isRemote } from './running-console'
import type { AddressTarget, TargetFlags } from './target'
import { withNamedContext, withTunnels } from './tunnels'
import { findCluster } from './find-cluster'
import { engineOf } from '#console/engines'

const TUNNEL_CALL_OPTIONS = { timeoutMs: VIA_SSH_TIMEOUT_MS }

/** A detached cluster has no `kind`. */
export type AttachedCluster = Pick<ClusterInfo, 'id' | 'name' | 'engine'> & Partial<Pick<ClusterInfo, 'kind'>>

export const publicIdentity = ({ id, name, engine }: AttachedCluster): object => ({ id, name, engine })

export const clusterOutcome = (text: string, cluster: AttachedCluster, fields: object = {}): Outcome =>
  printed(text, EXIT.ok, { cluster: publicIdentity(cluster), ...fields })

/** Resolves the TLS file paths, because the console has a different working directory. */
export function withAbsolutePaths({ tls, ...target }: Target): Target {
  const full = (file: string | null): string | null => file && path.resolve(file)
  return { ...target, tls: tls && { ...tls, ca: full(tls.ca), certificate: full(tls.certificate), key: full(tls.key) } }
}

export const passwordFilesOf = ({
  tokenFile,
  passwordFile = tokenFile,
  secondPasswordFile,
  dbPasswordFile,
}: TargetFlags): PasswordFiles => ({
  ...(passwordFile !== undefined && { password: path.resolve(passwordFile) }),
  ...(secondPasswordFile !== undefined && { secondPassword: path.resolve(secondPasswordFile) }),
  ...(dbPasswordFile !== undefined && { dbPassword: path.resolve(dbPasswordFile) }),
})

export async function requiresPassword({ attempt }: Calls, target: Target): Promise<boolean> {
  const connectionTest = await attempt('engines.probe', { target }, TUNNEL_CALL_OPTIONS)
  return (
    connectionTest.ok &&
    (connectionTest.value.steps.some(({ step, ok }) => step === 'auth' && !ok) ||
      connectionTest.value.observations.some(({ reachability }) => reachability === 'auth-failed'))
  )
}

export const UNVERIFIED_NOTICE = 'It is reached over TLS. No known authority has verified its certificates.'

/** Warns of what does not prevent attaching: a failed database login, and TLS that no authority vouches for. */
async function connectionWarnings({ attempt }: Context, target: Target): Promise<string> {
  const mayGetTls = target.tls === null && 'parameter' in (engineOf(target)?.tls ?? {})
  const tested = target.dbAuth || mayGetTls ? await attempt('engines.probe', { target }, TUNNEL_CALL_OPTIONS) : null
  const steps = tested?.ok ? tested.value.steps : []
  const login = target.dbAuth && steps.find((each) => each.step === 'auth' && !each.ok)
  const unverified = steps.some(isUnverifiedStep) ? `\n${UNVERIFIED_NOTICE}` : ''
  return login ? `${unverified}\n${login.text} ${login.hint ?? ''}` : unverified
}

/** Formats a detected dependency, with the command that records it. */
export const formatDependencySuggestion = (cluster: AttachedCluster, store: AttachedCluster): string =>
  `${cluster.name} stores its leader lock in ${store.name}. To include that cluster in ${cluster.name}'s fault tolerance, run: quorate cluster depends ${JSON.stringify(cluster.name)} --on ${JSON.stringify(store.name)}`

/** Lists the detected dependencies that involve the new cluster, in either direction. */
async function dependencySuggestions({ attempt }: Context, newId: string): Promise<string> {
  const listed = await attempt('clusters.list', {})
  const all = listed.ok ? listed.value.filter(({ isManaged }) => !isManaged) : []
  const lines = []
  for (const cluster of all) {
    const found = await attempt('dependencies.get', { clusterId: cluster.id })
    const store = all.find(({ id }) => found.ok && id === found.value.suggested)
    if (store !== undefined && [cluster.id, store.id].includes(newId))
      lines.push(`\n${formatDependencySuggestion(cluster, store)}`)
  }
  return lines.join('')
}

/**
 * Restores secrets that the console lost in a restart, when `attach` is repeated. Returns null if no cluster of that
 * name lacks any.
 */
async function renewSecrets(
  { attempt, call }: Context,
  name: string,
  target: Target,
  passwordFiles: PasswordFiles,
): Promise<Outcome | null> {
  const listed = await attempt('clusters.list', {})
  const cluster = listed.ok
    ? listed.value.find((each) => isSameName(each.name, name) && each.kind === target.engine)
    : undefined
  const storedTarget = cluster && (await attempt('engines.target', { clusterId: cluster.id }))
  if (cluster === undefined || !storedTarget?.ok || storedTarget.value.secretsHeld !== 'missing') return null
  const endpoints = [...new Set([...target.endpoints, ...storedTarget.value.target.endpoints])]
  await call(
    'engines.authenticate',
    { clusterId: cluster.id, target: { ...target, endpoints }, passwordFiles },
    TUNNEL_CALL_OPTIONS,
  )
  return clusterOutcome(`The credentials for ${cluster.name} were restored.`, cluster)
}

/** Approves the commands on the target's route when the console asks, which then stores the approval. */
function allowCommandsOf(target: Target, client: ConsoleClient): void {
  const routes = [target.via, ...kubernetesAddressesOf(target)]
  client.open('hosts.questions', {}, (questions) => {
    for (const { id, kind, host } of questions)
      if (kind === 'commands' && routes.some((each) => `${each}/`.startsWith(`${host}/`)))
        void client.call('hosts.answer', { questionId: id, answer: '' })
  })
}

/** That of an operator's resource is NAMESPACE/NAME. */
export const defaultNameOf = (target: Target): string =>
  (
    resourceAddressOf(engineOf(target) ?? {}, target)
      ?.split('/')
      .slice(-2)
      .join('/') ?? `${target.engine ?? ''} ${target.options?.['context'] ?? target.endpoints[0] ?? ''}`
  ).slice(0, CLUSTER_NAME_CHARACTERS_MAX)

export interface AttachFlags extends TargetFlags {
  readonly allowDown?: true
}

const ATTACH_ANYWAY =
  'If the cluster is down or has not formed, list every member’s address, and add --allow-down to attach it anyway.'

async function downNotice({ attempt }: Context, { id, name }: ClusterInfo): Promise<string> {
  const view = await attempt('clusters.view', { clusterId: id })
  if (!view.ok || view.value.moment.observations.some(({ reachability }) => reachability === 'ok')) return ''
  return `\nNo member is responding. To find out why, set up host access: ${pasteable(commandLine(['quorate', 'cluster', 'service', name, '--detect']))}`
}

export async function attachAddress(
  context: Context,
  { target: parsedTarget, ifAsked }: AddressTarget,
  name: string | undefined,
  flags: AttachFlags,
): Promise<Outcome> {
  // A server cannot read this machine's files, so it gets only the passwords.
  const passwordFiles = isRemote() ? {} : passwordFilesOf(flags)
  const target = withAbsolutePaths(isRemote() ? parsedTarget : await withNamedContext(parsedTarget))
  const attach = async (): Promise<Outcome> => {
    if (flags.allowCommands === true) allowCommandsOf(target, (await context.connect()).client)
    const auth = ifAsked !== undefined && (await requiresPassword(context, target)) ? ifAsked : target.auth
    const attachName = name ?? defaultNameOf(target)
    const renewed = await renewSecrets(context, attachName, { ...target, auth }, passwordFiles)
    if (renewed !== null) return renewed
    const result = await context.attempt(
      'engines.attach',
      { name: attachName, target: { ...target, auth }, passwordFiles, ...(flags.allowDown && { allowDown: true }) },
      TUNNEL_CALL_OPTIONS,
    )
    if (!result.ok && !flags.allowDown && SILENT_CODES.includes(result.error.code)) {
      const { code, message, hint = '' } = result.error
      return failed({ code, message, hint: `${hint} ${ATTACH_ANYWAY}`.trim() })
    }
    const attached = must(result)
    const notice = flags.allowDown ? await downNotice(context, attached) : ''
    const storedTarget = await context.attempt('engines.target', { clusterId: attached.id })
    const warning =
      storedTarget.ok && storedTarget.value.secretsHeld === 'memory'
        ? '\nThis console has no secret store. After a restart, repeat this command to provide the password again.'
        : ''
    const text = `${attached.name} is attached: ${attached.engine}.${notice}${warning}${await connectionWarnings(context, target)}${await dependencySuggestions(context, attached.id)}`
    return clusterOutcome([text, ...(await proxyOffers(context, attached.id))].join('\n'), attached)
  }
  // A first connection from this process stores what these two options allow, so that it also applies to the console.
  return target.via !== undefined && (flags.acceptNew === true || flags.allowCommands === true)
    ? withTunnels(target, flags, context.flags.data, attach)
    : attach()
}

export const forgetMember = async (context: Context, _cluster: string, member: string): Promise<Outcome> => {
  const cluster = await context.cluster('attached')
  const view = await context.call('clusters.view', { clusterId: cluster.id })
  const { expected } = view.moment
  const [found, another] = filterByName(expected, member, (each) => [each.id, each.name, each.endpoint])
  const hint = `Specify one of ${expected.map((each) => `${each.name} (${each.endpoint})`).join(', ')}.`
  if (found === undefined)
    return failed({ code: 'not-found', message: `${cluster.name} has no member ${member}.`, hint })
  if (another !== undefined) return failed({ code: 'usage', message: `Several members are called ${member}.`, hint })
  await context.call('engines.forget', { clusterId: cluster.id, nodeId: found.id })
  return clusterOutcome(`${found.name} was removed from the member list of ${cluster.name}.`, cluster)
}

const HISTORY_RETAINED =
  "The cluster's history, incidents, alert rules and functions are retained, and restored if it is attached again. To delete them, repeat this command with --delete-history."
const HISTORY_DELETED = "The cluster's history, incidents, alert rules and functions are deleted."

export async function detach(
  { flags, call, attempt }: Context<{ readonly deleteHistory?: boolean }>,
  clusterName: string,
): Promise<Outcome> {
  const { deleteHistory = false } = flags
  const listed = await call('clusters.list', {})
  const detached = deleteHistory ? await attempt('engines.detached', {}) : null
  const cluster = must(
    findCluster([...listed, ...(detached?.ok ? detached.value.toReversed() : [])], clusterName, 'attached'),
  )
  const lines = [
    `${cluster.name} is detached. Its members were not touched.`,
    deleteHistory ? HISTORY_DELETED : HISTORY_RETAINED,
  ]
  for (const { id, name } of listed.filter(({ isManaged }) => !isManaged)) {
    const dependency = await attempt('dependencies.get', { clusterId: id })
    if (dependency.ok && dependency.value.on === cluster.id)
      lines.push(`${name} no longer depends on this cluster, so its fault tolerance no longer accounts for it.`)
  }
  const routes = await attempt('routes.list', {})
  for (const { name } of routes.ok ? routes.value.filter(({ clusterId }) => clusterId === cluster.id) : [])
    lines.push(`The route ${name} no longer follows failovers. To stop the route, run: quorate route remove ${name}`)
  await call('engines.detach', { clusterId: cluster.id, deleteHistory })
  return clusterOutcome(lines.join('\n'), cluster, { history: deleteHistory ? 'deleted' : 'kept' })
}
