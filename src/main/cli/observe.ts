/** `quorate observe`: one round of observations, and what follows from them. */
import { addressOf, type Target } from '../../contract/engines'
import { viewIn } from '../../contract/groups'
import { ok, present, type Failure, type Result } from '../../core/base'
import type { ClusterMoment } from '../../core/observation'
import {
  asOf,
  DEFAULT_THRESHOLDS,
  NOTHING_EARLIER,
  remember,
  type ClusterDerivation,
  type ClusterState,
} from '../../core/observe'
import { type Engine, engineOf, loadTls, ObservedCluster, probe } from '../console/engines'
import { engineLimits } from '../console/health'
import type { Tunnels } from '../ssh'
import { reachConsole } from './console-here'
import { EXIT, type ExitCode } from './exit-codes'
import { failed, printed, type Outcome } from './outcome'
import { observationJson } from './public-json'
import { observationTable } from './table'
import { EXAMPLE_ADDRESS, type AddressTarget, type ObserveTarget } from './target'
import { throughHost } from './through-host'
import { watch, type Look, type Observed, type Watcher } from './watch'

export interface ObserveOptions {
  readonly json: boolean
  /** Null: the whole cluster. */
  readonly group: string | null
  /** Null: look once. */
  readonly watcher: Watcher | null
  readonly timeoutMs: number
  readonly dataDirectory: string
  /** Hosts that were never seen are trusted from now on. */
  readonly acceptNew: boolean
  /** The SSH configuration may run its commands on this computer. */
  readonly allowCommands: boolean
}

/** What is done with a cluster while the way to it is open. */
type Use = (look: Look) => Promise<Outcome>

function observeAt(address: AddressTarget, options: ObserveOptions, use: Use): Promise<Outcome> {
  const { via, sshConfig } = address.target
  const observeBy = (tunnels: Tunnels | null): Promise<Outcome> => observeMembers(address, options, tunnels, use)
  return via === undefined
    ? observeBy(null)
    : throughHost(via, { ...options, sshConfig }, options.dataDirectory, observeBy)
}

async function observeMembers(
  { target, ifAsked }: AddressTarget,
  options: ObserveOptions,
  tunnels: Tunnels | null,
  use: Use,
): Promise<Outcome> {
  const { timeoutMs, group } = options
  const engine = present(engineOf(target), 'an address was made for an engine of the list')
  const tls = await loadTls(target.tls, Date.now())
  if (!tls.ok) return failed(tls.error)
  const cluster = new ObservedCluster({
    clusterId: engine.id,
    engine,
    target,
    tls: tls.value,
    tunnels,
    withheld: null,
    nowMs: Date.now,
    timeoutMs,
  })
  const written = addressOf(
    engine,
    target.endpoints.join(','),
    target.tls === null ? false : (target.tls.verify ?? true),
  )
  // A round lasts as long as its slowest member: the words of the others are not stale for that.
  const thresholds = {
    ...DEFAULT_THRESHOLDS,
    ...engineLimits(engine.rules),
    staleAfterMs: DEFAULT_THRESHOLDS.staleAfterMs + timeoutMs,
    ...(options.watcher === null && { isSingleLook: true as const }),
  }
  let earlier = NOTHING_EARLIER
  try {
    if (ifAsked !== undefined) await cluster.discover()
    if (
      ifAsked !== undefined &&
      cluster.moment().observations.some(({ reachability }) => reachability === 'auth-failed')
    ) {
      cluster.close()
      return await observeMembers({ kind: 'address', target: { ...target, auth: ifAsked } }, options, tunnels, use)
    }
    return await use(async () => {
      await cluster.discover()
      const identity = {
        target: written,
        id: cluster.membership.engineClusterId ?? 'unknown',
        name: written,
        engine: cluster.engine,
      }
      const moment = cluster.moment()
      const isSilent = !moment.observations.some((each) => each.reachability === 'ok')
      const needsReason = earlier === NOTHING_EARLIER && isSilent
      const asked = viewIn({ moment, thresholds, earlier }, group, Date.now())
      // If nobody answers, nobody knows which groups there are.
      const view = !asked.ok && isSilent ? viewIn({ moment, thresholds, earlier }, null, Date.now()) : asked
      if (!view.ok) return view
      earlier = remember(earlier, moment, thresholds)
      return ok({
        cluster: identity,
        moment: view.value.moment,
        derivation: view.value.derivation,
        failure: needsReason ? await whyNobody(engine, target, tunnels) : null,
      })
    })
  } finally {
    cluster.close()
  }
}

const HOW_TO_SIGN_IN =
  'A user is named with --user NAME, and a password comes from --password-file FILE or QUORATE_PASSWORD.'
const TRY_ANOTHER = 'The state of the cluster is unknown: give the address of another member.'

async function whyNobody(engine: Engine, target: Target, tunnels: Tunnels | null): Promise<Failure | null> {
  const probed = await probe(engine, target, Date.now, tunnels)
  const failure = probed.ok ? probed.value.failure : probed.error
  if (failure?.code === 'unreachable' && target.endpoints.length === 1)
    return { ...failure, hint: `${failure.hint ?? ''} ${TRY_ANOTHER}` }
  return failure?.code === 'auth-failed' && target.auth === null
    ? { ...failure, hint: `${failure.hint ?? ''} ${HOW_TO_SIGN_IN}` }
    : failure
}

export const noConsole = (dataDirectory: string): Failure => ({
  code: 'no-console',
  message: `No console runs on ${dataDirectory}.`,
  hint: 'Open the window, run `quorate serve` or `quorate cluster up`, or name another data directory with --data DIR.',
})

async function observeNamed(name: string, { dataDirectory, group }: ObserveOptions, use: Use): Promise<Outcome> {
  const isPasted = /^\S+:\d+$|\s--?[a-z]/i.test(name)
  const asAddress = isPasted && {
    hint: `The argument was taken for the name of a cluster. An address begins with its engine, as in ${EXAMPLE_ADDRESS}; --help lists them.`,
  }
  const reached = await reachConsole(dataDirectory, { onlyLooks: true })
  if (reached === null) return failed({ ...noConsole(dataDirectory), ...asAddress })
  if (!reached.ok) return failed(reached.error)
  const { client: connection, release } = reached.value
  try {
    const listed = await connection.call('clusters.list', {})
    if (!listed.ok) return failed(listed.error)
    const found = listed.value.find((each) => each.id === name) ?? listed.value.find((each) => each.name === name)
    if (found === undefined) {
      const known = listed.value.map((each) => each.name).join(', ')
      // A pasted command line may hold a password, so no answer repeats it.
      const message = `The console knows no cluster ${isPasted ? 'of that name' : `called ${name}`}.`
      return failed({
        code: 'not-found',
        message,
        hint: known === '' ? 'It has no clusters yet.' : `It knows: ${known}.`,
        ...asAddress,
      })
    }
    // Says why, if the console cannot read the cluster.
    const state = found.isManaged ? await connection.call('sandbox.state', { clusterId: found.id }) : null
    if (state?.ok === false) return failed(state.error)
    return await use(async () => {
      const view = await (group === null
        ? connection.call('clusters.view', { clusterId: found.id })
        : connection.call('groups.view', { clusterId: found.id, atMs: null, groupId: group }))
      if (!view.ok) return view
      const { moment, derivation, thresholds } = view.value
      return ok({
        cluster: { target: name, id: found.id, name: found.name, engine: found.engine, isManaged: found.isManaged },
        moment,
        derivation: asOf(derivation, Date.now(), thresholds),
        failure: null,
      })
    })
  } finally {
    await release()
  }
}

const BY_STATE: Readonly<Record<ClusterState, ExitCode>> = {
  quorate: EXIT.ok,
  'at-risk': EXIT.atRisk,
  starting: EXIT.atRisk,
  unknown: EXIT.atRisk,
  behind: EXIT.atRisk,
  'no-quorum': EXIT.noQuorum,
  stopped: EXIT.noQuorum,
}

export function exitCodeOfMoment(
  moment: ClusterMoment,
  { state, writes }: Pick<ClusterDerivation, 'state' | 'writes'>,
): ExitCode {
  if (state !== 'stopped' && !moment.observations.some((each) => each.reachability === 'ok')) return EXIT.unreachable
  if (writes === 'refused') return EXIT.noQuorum
  return writes !== 'accepted' && state === 'quorate' ? EXIT.atRisk : BY_STATE[state]
}

function tell(observed: Result<Observed>, options: ObserveOptions): Outcome {
  if (!observed.ok) return failed(observed.error)
  const { cluster, moment, derivation, failure } = observed.value
  const text = options.json
    ? observationJson(cluster, moment, derivation)
    : observationTable(cluster, moment, derivation)
  if (failure === null) return printed(text, exitCodeOfMoment(moment, derivation))
  // One reason for one endpoint is told once; of several, each has its own.
  return options.json || moment.observations.length > 1 ? { ...failed(failure), stdout: `${text}\n` } : failed(failure)
}

export function observe(target: ObserveTarget, options: ObserveOptions): Promise<Outcome> {
  const use: Use = async (look) =>
    options.watcher === null ? tell(await look(), options) : watch(look, options.json, options.watcher)
  return target.kind === 'address' ? observeAt(target, options, use) : observeNamed(target.name, options, use)
}
