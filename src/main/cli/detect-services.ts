/** `quorate cluster service --detect`: the user approves the hosts, and then what was detected on them. */
import { stringify } from 'yaml'
import type { ClusterInfo } from '#contract/clusters'
import { DETECT_TIMEOUT_MS, type HostSuggestion, type ServiceProposal } from '#contract/hosts'
import { serviceArguments } from '#contract/operation-settings'
import { commandLine } from '#contract/receivers'
import { ok, THIS_MACHINE, type Failure } from '#core/base'
import { processTerminal } from '../terminal/prompts'
import { verbatim } from '../terminal/screen'
import { clusterOutcome } from './attached-clusters'
import type { Context } from './context'
import { EXIT } from './exit-codes'
import { exitCodeOf, failed, type Outcome } from './outcome'
import { sshOptions, type SshFlags } from './ssh-options'
import { useTunnels } from './tunnels'

export interface DetectFlags extends SshFlags {
  readonly data: string
  readonly host?: string
  readonly yes?: boolean
  readonly json?: boolean
}

const formatHost = ({ name, endpoint, host }: HostSuggestion): string =>
  `${name} (${endpoint}): ${host || 'no host; specify one with MEMBER --detect --host HOST'}`

const formatProblem = ({ message, hint }: Failure): string => `  ! ${message}${hint ? `\n    What to do: ${hint}` : ''}`

/** A problem that several members share is printed once, at the end, under all their names. */
function formatProposals(proposals: readonly ServiceProposal[], nameOf: (nodeId: string) => string): string[] {
  const having = (text: string): string[] =>
    proposals.flatMap(({ nodeId, problems }) => (problems.map(formatProblem).includes(text) ? nameOf(nodeId) : []))
  const isShared = (text: string): boolean => having(text).length > 1
  const shared = new Set(proposals.flatMap(({ problems }) => problems.map(formatProblem)).filter(isShared))
  return [
    ...proposals.flatMap(({ nodeId, service, problems }) => [
      `${nameOf(nodeId)}:${service ? '' : ' left unchanged'}`,
      ...(service ? serviceArguments(service).map((each) => `  ${verbatim(commandLine(each))}`) : []),
      ...problems.map(formatProblem).filter((text) => !shared.has(text)),
    ]),
    ...[...Map.groupBy(shared, (text) => `${having(text).join(', ')}:`)].flat(2),
  ]
}

/** Returns null if approved, and otherwise the outcome of the command. */
async function unlessApproved(
  { yes, json }: DetectFlags,
  text: string,
  question: string,
  outcomeOf: (text: string) => Outcome,
): Promise<Outcome | null> {
  const terminal = processTerminal()
  if (yes) return null
  if (json || !terminal.answers) return outcomeOf(`${text}\n\n${question} To approve, add --yes. Nothing was changed.`)
  terminal.printLine(`${text}\n`)
  const answer = await terminal.prompt(`${question} [y/N] `, { isVisible: true, signal: new AbortController().signal })
  return /^y(es)?$/i.test(answer?.trim() ?? '')
    ? null
    : { ...outcomeOf('Nothing was changed.'), exitCode: EXIT.refused }
}

/** Without `memberId`, it detects all members. */
export async function detectServices(
  { call }: Context,
  cluster: ClusterInfo,
  memberId: string | undefined,
  flags: DetectFlags,
): Promise<Outcome> {
  const [clusterId, { sshConfig }] = [cluster.id, sshOptions(flags)]
  const suggested = await call('hosts.suggest', { clusterId, ...(sshConfig && { sshConfig }) })
  const all = suggested
    .filter(({ nodeId }) => (memberId ?? nodeId) === nodeId)
    .map((each) => (flags.host ? { ...each, host: flags.host, isApproved: true } : each))
  const members = all.filter(({ host }) => host !== '')
  if (members.length === 0)
    return failed({
      code: 'not-found',
      message: 'No SSH host matches a member.',
      hint: 'Specify the host with --host.',
    })
  const memberOf = (id: string) => ({ id, name: all.find(({ nodeId }) => nodeId === id)?.name ?? id })
  const hosts = all.map(({ nodeId, host }) => ({ member: memberOf(nodeId), host: host || null }))
  const question = members.every(({ host }) => host === THIS_MACHINE)
    ? 'Read this machine’s processes and logs?'
    : 'Connect to these hosts over SSH?'
  const unapproved =
    members.some(({ isApproved }) => !isApproved) &&
    (await unlessApproved(flags, all.map(formatHost).join('\n'), question, (text) =>
      clusterOutcome(text, cluster, { hosts, services: [], problems: [], saved: false }),
    ))
  if (unapproved) return unapproved

  // This stores the consent for the console, which reports any failure.
  if (flags.acceptNew || flags.allowCommands)
    for (const { host, sshConfig: config } of new Map(members.map((each) => [each.host, each])).values())
      if (host !== THIS_MACHINE)
        await useTunnels({ via: host, ...(config && { sshConfig: config }) }, flags, flags.data, () =>
          Promise.resolve(ok(null)),
        )
  const detected = await call('hosts.detect', { clusterId, members }, { timeoutMs: DETECT_TIMEOUT_MS })
  const services = detected.flatMap(({ nodeId, service }) => (service ? { nodeId, service } : []))
  const outcomeOf = (text: string, saved = false): Outcome =>
    clusterOutcome(text, cluster, {
      hosts,
      services: services.map(({ nodeId, service }) => ({ member: memberOf(nodeId), ...service })),
      problems: detected.flatMap(({ nodeId, problems }) =>
        problems.map(({ code, message, hint = null }) => ({ member: memberOf(nodeId), code, message, hint })),
      ),
      saved,
    })
  const text = [
    ...formatProposals(detected, (nodeId) => memberOf(nodeId).name),
    ...all.filter(({ host }) => host === '').map(formatHost),
  ].join('\n')
  if (services.length === 0) return { ...outcomeOf(text), exitCode: exitCodeOf(detected[0]?.problems[0]?.code ?? '') }
  if (cluster.isDeclared) {
    const yaml = stringify({
      members: Object.fromEntries(services.map(({ nodeId, service }) => [memberOf(nodeId).name, { service }])),
    })
    return outcomeOf(
      `${text}\n\nNothing was saved. Add this to ${cluster.name} in the configuration file:\n\n${verbatim(yaml)}`,
    )
  }
  const declined = await unlessApproved(flags, text, 'Save these settings?', outcomeOf)
  if (declined) return declined
  await call('operations.setServices', { clusterId, services })
  const summary = `Saved host access for ${services.length} of ${all.length} members.`
  return outcomeOf(flags.yes ? `${text}\n\n${summary}` : summary, true)
}
