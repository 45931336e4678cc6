/** `quorate observe`: one round of observations and the state derived from them. */
import { setTimeout as sleep } from 'node:timers/promises'
import { resourceAddressOf, targetAddressOf, type Target } from '#contract/engines'
import { deriveView } from '#contract/groups'
import { unacknowledgedLossIn, withLoss } from '#contract/ranking'
import { ok, present, type Failure, type Result } from '#core/base'
import type { ClusterMoment } from '#core/observation'
import {
  withStaleness,
  DEFAULT_THRESHOLDS,
  INITIAL_DERIVATION_STATE,
  withReportedLocations,
  advanceDerivationState,
  besideEvidence,
  isCheckingWrites,
  LagClock,
  type ClusterDerivation,
  type ClusterState,
} from '#core/observe'
import {
  type Engine,
  engineOf,
  loadTls,
  ObservedCluster,
  runConnectionTest,
  withActualEngine,
  type Tunnels,
} from '#console/engines'
import { engineLimits } from '#console/alerting/health'
import { retry } from '#console/platform/time/wait'
import { describeOpenIncidents } from './alerts/format-incident'
import type { Context } from './context'
import { EXIT, type ExitCode } from './exit-codes'
import { failureOf, failed, printed, type Outcome } from './outcome'
import { observationJson } from '../public-json/observation'
import { clockOf } from './running-console'
import { UNTIL_WRITES_ARE_CHECKED } from './status-command'
import { observationTable } from './table'
import { EXAMPLE_ADDRESS, type AddressTarget } from './target'
import { withTunnels } from './tunnels'
import { watch, type ObserveOnce, type Observed, type Watcher } from './watch'
import { findCluster } from './find-cluster'

/** One sample cannot tell an idle cluster from a busy one. The second follows after this long. */
const IDLE_SAMPLE_MS = 250
const ALERTS_MAX = 1_000

/** False if a member hangs, since each round would wait for it. */
const looksIdle = ({ observations }: ClusterMoment): boolean =>
  observations.some(({ progress }) => progress?.committedAtMs === null) &&
  observations.every(({ reachability, progress }) => reachability !== 'timeout' && !progress?.committedAtMs)

export interface ObserveOptions {
  readonly json: boolean
  /** The group to report; null for the whole cluster. */
  readonly group: string | null
  /** Null to observe once. */
  readonly watcher: Watcher | null
  readonly timeoutMs: number
  readonly dataDirectory: string
  /** Trusts and stores the keys of unknown hosts. */
  readonly acceptNew: boolean
  /** Allows the SSH configuration and the kubeconfig to run local commands. */
  readonly allowCommands: boolean
  /** Replaces the advice for a failed login. */
  readonly loginHint?: string
}

export function observe(address: AddressTarget, options: ObserveOptions): Promise<Outcome> {
  return withTunnels(address.target, options, options.dataDirectory, async (tunnels) => {
    const target = await withActualEngine(address.target, tunnels, Date.now(), options.timeoutMs)
    return observeMembers({ ...address, target }, options, tunnels)
  })
}

export async function observeMembers(
  { target, ifAsked }: AddressTarget,
  options: ObserveOptions,
  tunnels: Tunnels | null,
): Promise<Outcome> {
  const { timeoutMs, group, loginHint } = options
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
  const displayAddress = targetAddressOf(engine, target)
  // A round lasts as long as its slowest member, which must not make the other members' reports stale.
  const thresholds = {
    ...DEFAULT_THRESHOLDS,
    ...engineLimits(engine.rules),
    staleAfterMs: DEFAULT_THRESHOLDS.staleAfterMs + timeoutMs,
    ...(options.watcher === null && { isSingleLook: true as const }),
  }
  let earlier = INITIAL_DERIVATION_STATE
  const lagClock = new LagClock()
  try {
    if (ifAsked !== undefined) await cluster.discover()
    if (
      ifAsked !== undefined &&
      cluster.moment().observations.some(({ reachability }) => reachability === 'auth-failed')
    ) {
      cluster.close()
      return await observeMembers({ kind: 'address', target: { ...target, auth: ifAsked } }, options, tunnels)
    }
    return await report(options, async () => {
      await cluster.discover()
      if (earlier === INITIAL_DERIVATION_STATE && looksIdle(cluster.moment())) {
        await sleep(IDLE_SAMPLE_MS)
        await cluster.discover()
      }
      const identity = {
        target: displayAddress,
        id: cluster.membership.engineClusterId ?? 'unknown',
        name: displayAddress,
        engine: cluster.engine,
        kind: engine.id,
      }
      const moment = lagClock.annotateRound(withReportedLocations(cluster.moment(), target.via))
      const isUnreachable = !moment.observations.some((each) => each.reachability === 'ok')
      const needsReason = earlier === INITIAL_DERIVATION_STATE && isUnreachable
      const requestedView = deriveView({ moment, thresholds, prior: earlier }, group, Date.now())
      // If no member responds, the groups are unknown.
      const view =
        !requestedView.ok && isUnreachable
          ? deriveView({ moment, thresholds, prior: earlier }, null, Date.now())
          : requestedView
      if (!view.ok) return view
      earlier = advanceDerivationState(earlier, moment, thresholds)
      const failure = needsReason ? await diagnoseConnection(engine, target, tunnels) : null
      return ok({
        cluster: identity,
        moment: view.value.moment,
        derivation: view.value.derivation,
        failure: failure?.code === 'auth-failed' && loginHint ? { ...failure, hint: loginHint } : failure,
      })
    })
  } finally {
    cluster.close()
  }
}

const CREDENTIALS_HINT =
  'Specify the user with --user NAME, and the password with --password-file FILE or QUORATE_PASSWORD.'
const OTHER_MEMBER_HINT = 'The state of the cluster is unknown: specify the address of another member.'

async function diagnoseConnection(engine: Engine, target: Target, tunnels: Tunnels | null): Promise<Failure | null> {
  const connectionTest = await runConnectionTest(engine, target, Date.now, tunnels)
  const failure = connectionTest.ok ? connectionTest.value.failure : connectionTest.error
  if (
    failure?.code === 'unreachable' &&
    target.endpoints.length === 1 &&
    (engine.addressOption ?? resourceAddressOf(engine, target)) === undefined
  )
    return { ...failure, hint: `${failure.hint ?? ''} ${OTHER_MEMBER_HINT}` }
  return failure?.code === 'auth-failed' &&
    target.auth === null &&
    (engine.tokenVariable ?? engine.addressOption) === undefined
    ? { ...failure, hint: `${failure.hint ?? ''} ${CREDENTIALS_HINT}` }
    : failure
}

export async function observeNamed(
  { call, attempt, connect }: Context,
  name: string,
  options: ObserveOptions,
): Promise<Outcome> {
  const { group } = options
  const resemblesAddress = /^\S+:\d+$|\s--?[a-z]/i.test(name)
  const asAddress = resemblesAddress && {
    hint: `The argument was read as a cluster name. An address is HOST:PORT, or starts with its engine, as in ${EXAMPLE_ADDRESS}; --help lists them.`,
  }
  const connection = await connect().catch(failureOf)
  if ('code' in connection) return failed({ ...connection, ...(connection.code === 'no-console' && asAddress) })
  const named = findCluster(await call('clusters.list', {}), name)
  if (!named.ok) return failed({ ...named.error, ...asAddress })
  const found = named.value
  // Reports the reason if the console cannot read the cluster.
  if (found.isManaged) await call('sandbox.state', { clusterId: found.id })
  const showsIncidents = !options.json && options.watcher === null && !connection.isEmbedded
  const incidents = showsIncidents ? await describeOpenIncidents({ call, attempt }, found.id) : []
  const nowMs = await clockOf(connection.client)
  const readView = () =>
    group === null
      ? attempt('clusters.view', { clusterId: found.id })
      : attempt('groups.view', { clusterId: found.id, atMs: null, groupId: group })
  const isChecking = (view: Awaited<ReturnType<typeof readView>>): boolean =>
    view.ok && view.value.derivation.state === 'quorate' && isCheckingWrites(view.value.derivation)
  const awaitsCheck = options.watcher === null && !connection.isEmbedded
  return report(options, async () => {
    const view = await retry(readView, (each) => awaitsCheck && isChecking(each), UNTIL_WRITES_ARE_CHECKED)
    if (!view.ok) return view
    const alerts = await attempt('health.list', { clusterId: found.id, resolvedSinceMs: null, limit: ALERTS_MAX })
    if (!alerts.ok) return alerts
    const loss = unacknowledgedLossIn(alerts.value)
    const { moment, derivation, thresholds } = view.value
    return ok({
      cluster: {
        target: name,
        id: found.id,
        name: found.name,
        engine: found.engine,
        kind: found.kind,
        isManaged: found.isManaged,
      },
      moment,
      derivation: withLoss(
        {
          ...withStaleness(derivation, nowMs(), thresholds),
          ...(awaitsCheck &&
            isChecking(view) && { writes: 'unknown', sentence: besideEvidence(derivation.sentence, 'evidence.early') }),
        },
        loss,
      ),
      hasLoss: loss !== undefined,
      failure: null,
      incidents,
    })
  })
}

const EXIT_CODE_BY_STATE: Readonly<Record<ClusterState, ExitCode>> = {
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
  return writes !== 'accepted' && state === 'quorate' ? EXIT.atRisk : EXIT_CODE_BY_STATE[state]
}

function observationOutcome(observed: Result<Observed>, options: ObserveOptions): Outcome {
  if (!observed.ok) return failed(observed.error)
  const { cluster, moment, derivation, failure, incidents, hasLoss } = observed.value
  const text = options.json
    ? observationJson(cluster, moment, derivation)
    : observationTable(cluster, moment, derivation, incidents)
  const exitCode = exitCodeOfMoment(moment, derivation)
  if (failure === null) return printed(text, hasLoss && exitCode === EXIT.ok ? EXIT.atRisk : exitCode)
  // For a single endpoint the error alone is enough. With several, the table shows the reason for each.
  const { document: _error, ...withoutDocument } = failed(failure)
  return options.json || moment.observations.length > 1 ? { ...withoutDocument, stdout: `${text}\n` } : failed(failure)
}

/** Runs while the connection to the cluster is open. */
const report = async (options: ObserveOptions, observeOnce: ObserveOnce): Promise<Outcome> =>
  options.watcher === null
    ? observationOutcome(await observeOnce(), options)
    : watch(observeOnce, options.json, options.watcher)
