/** `compose://PROJECT` and `container://NAME` as the address of `cluster attach`, `observe` and `diagnose`. */
import { VIA_SSH_TIMEOUT_MS } from '#contract/attaching'
import type { AttachedProject, ProjectRequest } from '#contract/containers'
import type { Target } from '#contract/engines'
import { containerAddressOf, isKubernetesAddress, ok, present } from '#core/base'
import { engineOf } from '#console/engines'
import { routeOf, scanContainers } from '#console/engines/containers/scan'
import { processTerminal } from '../terminal/prompts'
import { passwordFilesOf, UNVERIFIED_NOTICE, publicIdentity, withAbsolutePaths } from './attached-clusters'
import type { Calls, Context } from './context'
import type { Request } from './diagnose/request'
import { EXIT } from './exit-codes'
import { observeMembers, type ObserveOptions } from './observe'
import { abort, failed, must, type Outcome } from './outcome'
import { readPassword } from './password-file'
import { isRemote, localOnly } from './running-console'
import { sshOptions } from './ssh-options'
import type { TargetFlags } from './target'
import { useTunnels, withTunnels } from './tunnels'
import { projectAddressOf } from '../docker/groups'

type Unattached = AttachedProject['failed'][number]

const PASSWORDS_HINT =
  'Add --env-passwords to use the password configured in the containers, or use --user and --password-file.'

async function requestOf(address: string, flags: TargetFlags, environment: NodeJS.ProcessEnv): Promise<ProjectRequest> {
  if (isRemote()) must({ ok: false, error: localOnly('Using Docker') })
  const { via, daemon, relay, user, dbUser, ca = null, cert = null, key = null, serverName = null } = flags
  if (flags.map?.length)
    abort('usage', '--map does not apply to containers.', "Omit --map: Docker supplies the containers' addresses.")
  if (isKubernetesAddress(via)) abort('usage', '--via must name the SSH host that runs Docker.')
  if (via !== undefined && daemon?.startsWith('unix://') === false)
    abort('usage', 'With --via, --daemon must be a socket on that host.', 'Use the format unix://PATH.')
  const password = must(await readPassword(flags.passwordFile ?? flags.tokenFile)) ?? environment['QUORATE_PASSWORD']
  const dbPassword = must(await readPassword(flags.dbPasswordFile)) ?? ''
  const { sshConfig } = sshOptions(flags)
  const given = { address, ...(via && { via }), ...(sshConfig && { sshConfig }), ...(daemon && { daemon }) }
  const { compose } = must(await routeOf(given, environment))
  const tls = (ca ?? cert ?? serverName) === null ? null : { ca, certificate: cert, key, serverName }
  return {
    ...given,
    ...(compose.daemon && { daemon: compose.daemon }),
    ...(relay && { relay }),
    ...((user ?? password) !== undefined && { auth: { ...(user && { user }), password: password ?? '' } }),
    ...(dbUser && { dbAuth: { user: dbUser, password: dbPassword } }),
    tls: withAbsolutePaths({ endpoints: [], auth: null, tls }).tls,
    passwordFiles: passwordFilesOf(flags),
    usePasswords: flags.envPasswords === true,
  }
}

const needsPassword = ({
  failure,
  hasUnusedPassword,
}: Pick<Unattached, 'hasUnusedPassword'> & { failure: Unattached['failure'] | null }): boolean =>
  hasUnusedPassword && (failure?.code === 'auth-failed' || failure?.code === 'no-rights')

async function allowsPasswords({ address }: ProjectRequest): Promise<boolean> {
  const terminal = processTerminal()
  const question = `Log in with the passwords in the containers of ${address}? They are sent nowhere else. (yes/no) `
  const signal = new AbortController().signal
  return terminal.answers && (await terminal.prompt(question, { isVisible: true, signal }))?.trim() === 'yes'
}

function unattachedOutcome(cluster: Unattached): Outcome {
  const { engine, failure } = cluster
  return failed({
    ...failure,
    message: `${engineOf({ engine })?.name ?? engine}: ${failure.message}`,
    ...(needsPassword(cluster) && { hint: PASSWORDS_HINT }),
  })
}

/** The highest exit code counts. The documents of several clusters are listed under `clusters`. */
function combined(outcomes: readonly Outcome[]): Outcome {
  const [first, second] = outcomes
  if (first && !second) return first
  return {
    exitCode: Math.max(EXIT.ok, ...outcomes.map(({ exitCode }) => exitCode)),
    stdout: outcomes.flatMap(({ stdout }) => stdout ?? []).join('\n'),
    stderr: outcomes.flatMap(({ stderr }) => stderr ?? []).join(''),
    document: { clusters: outcomes.map(({ document }) => document) },
  }
}

function requireOne(flag: string, targets: readonly Target[]): void {
  const addresses = targets.map(({ compose, endpoints: [first = ''] }) =>
    containerAddressOf(compose?.project ?? '', first.replace(/:\d+$/, '')),
  )
  if (targets.length > 1)
    abort(
      'usage',
      `${flag} accepts only one cluster.`,
      `Select the cluster by naming one of its services: ${addresses.join(' or ')}`,
    )
}

async function attachAll(
  { call }: Calls,
  request: ProjectRequest,
  flags: TargetFlags & { readonly data: string },
): Promise<AttachedProject> {
  // A first connection from this process stores what these two options allow, so that it also applies to the console.
  if (flags.acceptNew || flags.allowCommands)
    must(await useTunnels(must(await routeOf(request, {})), flags, flags.data, () => Promise.resolve(ok(null))))
  const options = { timeoutMs: VIA_SSH_TIMEOUT_MS }
  const first = await call('containers.attach', request, options)
  if (!first.failed.some(needsPassword) || !(await allowsPasswords(request))) return first
  const second = await call('containers.attach', { ...request, usePasswords: true }, options)
  const isOld = (id: string): boolean => first.attached.some(({ cluster, isNew }) => cluster.id === id && !isNew)
  return { ...second, attached: second.attached.map((each) => ({ ...each, isNew: !isOld(each.cluster.id) })) }
}

export async function attachContainers(
  context: Context<TargetFlags>,
  address: string,
  name: string | undefined,
  environment: NodeJS.ProcessEnv,
): Promise<Outcome> {
  const request = { ...(await requestOf(address, context.flags, environment)), ...(name && { name }) }
  const { attached, failed: unattached } = await attachAll(context, request, context.flags)
  const all = await context.call('clusters.list', {})
  const lines = attached.map(({ cluster, isNew, isUnverified, dependsOn }) => {
    const store = all.find(({ id }) => id === dependsOn)
    const dependency = store ? ` It depends on ${store.name}.` : ''
    return `${cluster.name} is ${isNew ? '' : 'already '}attached: ${cluster.engine}.${dependency}${isUnverified ? ` ${UNVERIFIED_NOTICE}` : ''}\n`
  })
  const failures = unattached.map(unattachedOutcome)
  return {
    ...combined(failures),
    stdout: lines.join(''),
    document: {
      clusters: attached.map(({ cluster, dependsOn, isUnverified }) => ({
        ...publicIdentity(cluster),
        dependsOn,
        ...(isUnverified && { isUnverified }),
      })),
      failed: unattached.map(({ engine, endpoints }, at) => ({ engine, endpoints, ...failures[at]?.document })),
    },
  }
}

export async function observeContainers(
  address: string,
  flags: TargetFlags,
  options: ObserveOptions,
  environment: NodeJS.ProcessEnv,
): Promise<Outcome> {
  return observeRequested(await requestOf(address, flags, environment), options)
}

async function observeRequested(request: ProjectRequest, options: ObserveOptions): Promise<Outcome> {
  const route = must(await routeOf(request, {}))
  return withTunnels(route, options, options.dataDirectory, async (tunnels) => {
    const containers = present(tunnels?.containers, 'the route leads into containers')
    const address = await projectAddressOf(containers.project.client, request.address)
    if (address !== request.address) return observeRequested({ ...request, address }, options)
    let found = must(await scanContainers(containers, route, request))
    if (found.some(needsPassword) && (await allowsPasswords(request)))
      found = must(await scanContainers(containers, route, { ...request, usePasswords: true }))
    if (options.watcher !== null)
      requireOne(
        '--watch',
        found.map(({ target }) => target),
      )
    const outcomes = found.map(async ({ target, failure, hasUnusedPassword }): Promise<Outcome> => {
      const { engine = '', endpoints } = target
      if (failure !== null) return unattachedOutcome({ engine, endpoints, failure, hasUnusedPassword })
      // A server that was too slow for the scan asks for its password only now.
      const hinted = hasUnusedPassword ? { ...options, loginHint: PASSWORDS_HINT } : options
      const outcome = await observeMembers({ kind: 'address', target }, hinted, tunnels)
      return options.json && found.length > 1 && outcome.stdout
        ? { ...outcome, document: JSON.parse(outcome.stdout) as object }
        : outcome
    })
    return combined(await Promise.all(outcomes))
  })
}

/** Attaches the clusters to the console of `calls`, and examines all of them at the same time. */
export async function diagnoseContainers(
  { context: { flags }, environment }: Request,
  calls: Calls,
  address: string,
  examine: (clusterId: string) => Promise<Outcome>,
): Promise<Outcome> {
  const { attached, failed: unattached } = await attachAll(calls, await requestOf(address, flags, environment), flags)
  const ids = attached.map(({ cluster }) => cluster.id)
  if (flags.save !== undefined) {
    const stored = await Promise.all(ids.map((clusterId) => calls.call('engines.target', { clusterId })))
    requireOne(
      '--save',
      stored.map(({ target }) => target),
    )
  }
  return combined([...(await Promise.all(ids.map((id) => examine(id)))), ...unattached.map(unattachedOutcome)])
}
