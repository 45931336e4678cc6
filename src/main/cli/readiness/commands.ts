/** `quorate readiness` and `quorate parameters`. */
import type { Command } from 'commander'
import type { ClusterInfo } from '#contract/clusters'
import { CHECK_TIMEOUT_MS, isReady, type Readiness } from '#contract/readiness'
import { t, type Result } from '#core/base'
import type { ConsoleClient } from '#wire/client'
import { publicParameters, publicReadiness } from '../../public-json/readiness'
import { historyCommand } from '../alerts/history-access'
import { EXIT, type ExitCode } from '../exit-codes'
import { findCluster, NO_CLUSTERS } from '../find-cluster'
import type { ClusterFlags } from '../flags'
import { withConsole } from '../managed/managed-clusters'
import { exitCodeOf, failed, printed, type Finish, type Outcome } from '../outcome'
import { formatParameters, formatReadiness } from './format'

const CALL_OPTIONS = { timeoutMs: CHECK_TIMEOUT_MS }
const CLUSTERS_AT_ONCE = 4

type Work = (client: ConsoleClient, clusters: readonly [ClusterInfo, ...ClusterInfo[]]) => Promise<Outcome>

/** Without a name, `work` gets all clusters. Having none is a failure, so that a wrong --data passes no pipeline. */
const onClusters = (command: Command, name: string | undefined, work: Work, savesChanges = false): Promise<Outcome> =>
  withConsole(
    command.optsWithGlobals<ClusterFlags>().data,
    async (client) => {
      const listed = await client.call('clusters.list', {})
      if (!listed.ok) return failed(listed.error)
      const [first, ...others] = listed.value
      if (name === undefined)
        return first ? work(client, [first, ...others]) : failed({ code: 'not-found', message: NO_CLUSTERS })
      const found = findCluster(listed.value, name)
      return found.ok ? work(client, [found.value]) : failed(found.error)
    },
    { isNeeded: true, isReadOnly: true, savesChanges },
  )

const check = (client: ConsoleClient, clusterId: string, isFresh = true): Promise<Result<Readiness>> =>
  client.call('readiness.get', { clusterId, isFresh }, CALL_OPTIONS)

const exitCodeFor = ({ failure }: Readiness, isFine: boolean): ExitCode =>
  failure ? exitCodeOf(failure) : isFine ? EXIT.ok : EXIT.atRisk

/** One cluster that fails, as at a site that is not connected, must not hide the others. */
const unanswered = (clusterId: string, reason: string): Readiness => ({
  ...{ clusterId, checkedAtMs: null, failure: 'unreachable', failovers: [], findings: [], passed: 0 },
  unchecked: [{ code: 'cluster', members: [], title: t`The cluster`, reason, grant: null, isUnread: true }],
})

const showReadiness: Work = async (client, clusters) => {
  const checked: [string, Readiness][] = []
  const queue = clusters.entries()
  const work = async (): Promise<void> => {
    for (const [at, { id, name }] of queue) {
      const result = await check(client, id)
      checked[at] = [name, result.ok ? result.value : unanswered(id, result.error.message)]
    }
  }
  await Promise.all(Array.from({ length: CLUSTERS_AT_ONCE }, work))
  const [code, ...others] = new Set(checked.map(([, each]) => exitCodeFor(each, isReady(each))))
  return printed(
    checked.map((each) => formatReadiness(...each)).join('\n\n\n'),
    others.length > 0 ? EXIT.atRisk : code,
    { clusters: checked.map((each) => publicReadiness(...each)) },
  )
}

const accept =
  (code: string, reason: string): Work =>
  async (client, [{ id, name }]) => {
    if (reason.trim() === '')
      return failed({ code: 'usage', message: 'The reason is empty.', hint: 'Say why the finding is deliberate.' })
    const checked = await check(client, id)
    if (!checked.ok) return failed(checked.error)
    const { findings, failure } = checked.value
    if (failure) return failed({ code: failure, message: `No member of ${name} can be polled.` })
    const finding = findings.find((each) => each.code === code)
    if (finding === undefined)
      return failed({
        code: 'bad-name',
        message: `${name} has no finding ${code}.`,
        ...(findings.length > 0 && { hint: `Name one of: ${findings.map((each) => each.code).join(', ')}.` }),
      })
    const [kind, { fingerprint, accepted }] = ['acceptance', finding]
    const saved = await (accepted
      ? client.call('resources.change', { kind, name: accepted.id, spec: { reason } })
      : client.call('resources.add', { kind, spec: { cluster: name, code, fingerprint, reason } }))
    if (!saved.ok) return failed(saved.error)
    return printed(
      `Accepted ${code} in ${name}, until its values change. To undo it: quorate acceptance remove ${saved.value.id}`,
      EXIT.ok,
      { acceptance: { id: saved.value.id, ...saved.value.spec } },
    )
  }

const showParameters =
  (isComplete: boolean): Work =>
  async (client, [{ id: clusterId, name }]) => {
    const read = await client.call('readiness.parameters', { clusterId }, CALL_OPTIONS)
    if (!read.ok) return failed(read.error)
    const state = await check(client, clusterId, false)
    if (!state.ok) return failed(state.error)
    const exitCode = exitCodeFor(
      state.value,
      read.value.members.every(({ error }) => error === null),
    )
    return printed(formatParameters(read.value, isComplete), exitCode, publicParameters(name, read.value, isComplete))
  }

export const readinessCommand = (dataDirectory: string, finish: Finish): Command =>
  historyCommand('readiness', 'check what the next failover or restart would do', dataDirectory)
    .argument('[cluster]', 'name or id of the cluster (default: all)')
    .action(async (name: string | undefined, _: unknown, command: Command) =>
      finish(await onClusters(command, name, showReadiness)),
    )
    .addCommand(
      historyCommand('accept', 'accept a finding as deliberate, until its values change', dataDirectory)
        .argument('<cluster>', 'name or id of the cluster')
        .argument('<code>', 'the code of the finding')
        .requiredOption('--reason <text>', 'why it is deliberate')
        .action(async (name: string, code: string, { reason }: { reason: string }, command: Command) =>
          finish(await onClusters(command, name, accept(code, reason), true)),
        ),
    )
    .addHelpText(
      'after',
      `
Examples:
  $ quorate readiness orders
  $ quorate readiness accept cache no-persistence --reason "It is only a cache"

Exit codes:
  0  no open finding above info
  1  there is one, or the settings of a member could not be read
  2  usage error
  3  no member responds
  5  the login is rejected`,
    )

export const parametersCommand = (dataDirectory: string, finish: Finish): Command =>
  historyCommand('parameters', "compare the members' parameters, the differences that matter first", dataDirectory)
    .argument('<cluster>', 'name or id of the cluster')
    .option('--all', 'also list those that are equal, or differ by design')
    .action(async (name: string, { all = false }: { all?: boolean }, command: Command) =>
      finish(await onClusters(command, name, showParameters(all))),
    )
