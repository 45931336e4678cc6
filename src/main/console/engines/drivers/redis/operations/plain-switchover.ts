/** A switchover without Sentinel. FAILOVER pauses, drains and swaps the roles by itself, so it outlives the console. */
import { t } from '#core/base'
import { mayBystandersHang } from '#console/operations/members'
import { OperationError, type ClusterSnapshot, type Step, type VerbRequest } from '#console/operations/verb'
import { retry } from '#console/platform/time/wait'
import { splitEndpoint } from '#console/engines/connection/transport'
import { lastingAddress } from '#console/operations/deployment'
import { addressOf } from '../fields'
import { isPrimary } from '../info'
import { isFailingOver } from '../switchover'
import { follows, redirectClients, saveConfiguration, SETTLE_TIMEOUT_MS, tryToSave, unsavedWarnings } from './aftermath'
import {
  candidateReady,
  catchUp,
  CHOOSE_ANOTHER,
  primaryCanFollow,
  readBoth,
  whyNotReady,
  type Handover,
  type Roles,
  type Server,
} from './candidate'
import type { RedisControl } from './control'
import { bystandersRespond, holdsForAll, permitted, PROBES } from './members'

/** The primary waits for the replica's next acknowledgement, which comes every second. */
const PAUSE = { expectedMs: 1_000, capMs: 30_000 }
const WATCH = { timeoutMs: PAUSE.capMs + 5_000, intervalMs: 10 }

function handOver(roles: Roles, host: string, port: string, { maxPauseMs = 0 }: VerbRequest): Step<RedisControl> {
  const { primary, candidate } = roles
  return {
    id: 'hand-over',
    memberId: primary.id,
    title: t`Pause writes, and hand over to ${candidate.name}`,
    command: `FAILOVER TO ${host} ${port}`,
    commandWith: (budgetMs) => `FAILOVER TO ${host} ${port} TIMEOUT ${budgetMs}`,
    pausesWrites: true,
    resumesWrites: true,
    isPointOfNoReturn: true,
    promotes: true,
    timeoutMs: Math.min(maxPauseMs, PAUSE.capMs) + 15_000,
    advice: t`Check ${candidate.name}. If it is down for good, run FAILOVER ABORT on ${primary.name} to resume writes there.`,
    async send(context) {
      const control = context.control(primary.id)
      if (isFailingOver(await control.info())) return
      const budgetMs = Math.max(1, Math.floor(context.pauseLeftMs()))
      await control.send('failover', 'to', host, port, 'timeout', String(budgetMs))
      const info = await retry(() => control.info(), isFailingOver, WATCH)
      if (!isPrimary(info) || isFailingOver(info)) return
      const message = t`${candidate.name} did not take over within ${budgetMs} ms, and ${primary.name} has resumed writes.`
      throw new OperationError({ message, advice: CHOOSE_ANOTHER }, { hadNoEffect: true })
    },
    async isDone(context) {
      const [was, is] = await readBoth(context, roles)
      return !isPrimary(was) && !isFailingOver(was) && isPrimary(is)
    },
  }
}

export function plainSwitchover(cluster: ClusterSnapshot, roles: Roles, request: VerbRequest): Handover {
  const { primary, candidate, bystanders } = roles
  const listed = splitEndpoint(candidate.address ?? candidate.name)
  const { host } = lastingAddress(cluster, candidate.id, listed)
  const port = String(listed.port)
  /** Any other replica goes on replicating from where it does, in a chain. */
  const repointed = bystanders.filter(({ runId, address }) => runId !== '' && address !== null)
  const changed = [primary, candidate, ...repointed]
  const repoint = (replica: Server, index: number): Step<RedisControl> => ({
    id: `repoint-${index + 1}`,
    memberId: replica.id,
    title: t`Point ${replica.name} at ${candidate.name}`,
    command: `REPLICAOF ${host} ${port}`,
    isOptional: true,
    timeoutMs: 10_000,
    send: async (context) => void (await context.control(replica.id).send('replicaof', host, port)),
    isDone: (context) =>
      holdsForAll(context, request, [replica], async (control) => {
        const info = await control.info()
        return addressOf(info.get('master_host'), info.get('master_port')) === addressOf(host, port)
      }),
  })
  const settle: Step<RedisControl> = {
    id: 'settle',
    memberId: null,
    title: t`Wait until the replicas follow ${candidate.name}`,
    command: '',
    timeoutMs: SETTLE_TIMEOUT_MS,
    isSafePoint: true,
    async isDone(context) {
      const [was, is] = await readBoth(context, roles)
      return (
        follows(was, is) &&
        holdsForAll(context, request, repointed, async (control) => follows(await control.info(), is))
      )
    },
  }
  const saveDemotion: Step<RedisControl> = {
    id: 'save-demotion',
    memberId: primary.id,
    title: t`Configure ${primary.name} to start as a replica`,
    command: 'CONFIG REWRITE',
    isOptional: true,
    send: (context) => tryToSave(context, primary),
  }
  const rewrite = ({ hasConfigFile }: Server) => (hasConfigFile ? [PROBES.configRewrite] : [])
  return {
    pause: PAUSE,
    warnings: [
      ...unsavedWarnings(changed),
      ...bystanders.flatMap(({ name, runId }) =>
        runId === '' ? [t`${name} will be left as it is, and will not be pointed at the new primary.`] : [],
      ),
    ],
    conditions: [
      candidateReady(roles),
      primaryCanFollow(roles),
      permitted([
        [primary, PROBES.failover, PROBES.kill, ...rewrite(primary)],
        [candidate, ...rewrite(candidate)],
        ...(mayBystandersHang(request)
          ? []
          : repointed.map((each) => [each, PROBES.replicaOf, ...rewrite(each)] as const)),
      ]),
      bystandersRespond(bystanders),
    ],
    steps: [
      catchUp(roles),
      handOver(roles, listed.host, port, request),
      redirectClients(roles),
      // FAILOVER takes only the address under which the primary lists the candidate.
      ...(host === listed.host ? [] : [repoint(primary, repointed.length)]),
      ...(primary.hasConfigFile && repointed.length > 0 ? [saveDemotion] : []),
      ...repointed.map(repoint),
      ...saveConfiguration(changed),
      settle,
    ],
    guard: async (context, { id }) =>
      id === 'hand-over' && !isFailingOver(await context.control(primary.id).info())
        ? whyNotReady(context, roles)
        : null,
  }
}
