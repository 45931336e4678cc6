/** `quorate readiness` and `quorate parameters`. */
import type { Command } from 'commander'
import { CHECK_TIMEOUT_MS, isReady, type Readiness } from '#contract/readiness'
import { t, type Result } from '#core/base'
import { publicParameters, publicReadiness } from '../../public-json/readiness'
import type { Context } from '../context'
import { defineCommand } from '../define-command'
import { EXIT, type ExitCode } from '../exit-codes'
import { NO_CLUSTERS } from '../find-cluster'
import { abort, must, exitCodeOf, failed, printed, type Outcome } from '../outcome'
import { formatParameters, formatReadiness } from './format'

const CALL_OPTIONS = { timeoutMs: CHECK_TIMEOUT_MS }
const CLUSTERS_AT_ONCE = 4

const check = ({ attempt }: Context, clusterId: string, isFresh = true): Promise<Result<Readiness>> =>
  attempt('readiness.get', { clusterId, isFresh }, CALL_OPTIONS)

const exitCodeFor = ({ failure }: Readiness, isFine: boolean): ExitCode =>
  failure ? exitCodeOf(failure) : isFine ? EXIT.ok : EXIT.atRisk

/** One cluster that fails, as at a site that is not connected, must not hide the others. */
const unanswered = (clusterId: string, reason: string): Readiness => ({
  ...{ clusterId, checkedAtMs: null, failure: 'unreachable', failovers: [], findings: [], passed: 0 },
  unchecked: [{ code: 'cluster', members: [], title: t`The cluster`, reason, grant: null, isUnread: true }],
})

async function showReadiness(context: Context, only?: string): Promise<Outcome> {
  const clusters = only === undefined ? await context.call('clusters.list', {}) : [await context.cluster()]
  // A wrong --data must pass no pipeline.
  if (clusters.length === 0) abort('not-found', NO_CLUSTERS)
  const checked: [string, Readiness][] = []
  const queue = clusters.entries()
  const work = async (): Promise<void> => {
    for (const [at, { id, name }] of queue) {
      const result = await check(context, id)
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

async function accept(context: Context<{ readonly reason: string }>, _cluster: string, code: string): Promise<Outcome> {
  const { reason } = context.flags
  const { id, name } = await context.cluster()
  if (reason.trim() === '')
    return failed({ code: 'usage', message: 'The reason is empty.', hint: 'Explain why the finding is intentional.' })
  const checked = must(await check(context, id))
  const { findings, failure } = checked
  if (failure) return failed({ code: failure, message: `No member of ${name} can be polled.` })
  const finding = findings.find((each) => each.code === code)
  if (finding === undefined)
    return failed({
      code: 'bad-name',
      message: `${name} has no finding ${code}.`,
      ...(findings.length > 0 && { hint: `Specify one of: ${findings.map((each) => each.code).join(', ')}.` }),
    })
  const [kind, { fingerprint, accepted }] = ['acceptance', finding]
  const saved = await (accepted
    ? context.call('resources.change', { kind, name: accepted.id, spec: { reason } })
    : context.call('resources.add', { kind, spec: { cluster: name, code, fingerprint, reason } }))
  return printed(
    `Accepted ${code} in ${name} for as long as its values stay the same. To undo it: quorate resource remove acceptance ${saved.id}`,
    EXIT.ok,
    { acceptance: { id: saved.id, ...saved.spec } },
  )
}

async function showParameters(context: Context<{ readonly all?: boolean }>): Promise<Outcome> {
  const isComplete = context.flags.all === true
  const { id: clusterId, name } = await context.cluster()
  const read = await context.call('readiness.parameters', { clusterId }, CALL_OPTIONS)
  const state = must(await check(context, clusterId, false))
  const exitCode = exitCodeFor(
    state,
    read.members.every(({ error }) => error === null),
  )
  return printed(formatParameters(read, isComplete), exitCode, publicParameters(name, read, isComplete))
}

export const readinessCommand = (): Command =>
  defineCommand({
    name: 'readiness',
    description: 'check what the next failover or restart would do',
    console: 'embedded',
    run: showReadiness,
  })
    .argument('[cluster]', 'name or id of the cluster (default: all)')
    .addCommand(
      defineCommand({
        name: 'accept',
        description: 'accept a finding as intentional, until its values change',
        console: 'embedded',
        intent: 'saves',
        run: accept,
      })
        .argument('<cluster>', 'name or id of the cluster')
        .argument('<code>', 'the code of the finding')
        .requiredOption('--reason <text>', 'why the finding is intentional'),
    )
    .addHelpText(
      'after',
      `
Examples:
  $ quorate readiness orders
  $ quorate readiness accept cache no-persistence --reason "It is only a cache"

Exit codes:
  0  no open finding above info
  1  there is such a finding, or the settings of a member could not be read
  2  usage error
  3  no member responds
  5  the login is rejected`,
    )

export const parametersCommand = (): Command =>
  defineCommand({
    name: 'parameters',
    description: "compare the members' parameters, significant differences first",
    console: 'embedded',
    run: showParameters,
  })
    .argument('<cluster>', 'name or id of the cluster')
    .option('--all', 'also list parameters that are equal, or differ by design')
