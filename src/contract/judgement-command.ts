/** A next step as a command to paste into a POSIX shell. */
import type { AdviceTarget } from '#core/observe/advice-targets'
import type { NextStep } from './judgement'
import { commandLine } from './receivers'

export interface CommandContext {
  /** Of the step's `clusterId`, which may be the incident's store. */
  readonly clusterName: string
  readonly incidentId: string
}

interface Command {
  readonly name: string
  readonly operands?: readonly (string | undefined)[]
  readonly options?: Readonly<Record<string, string | boolean | undefined>>
}

/** These need the member's host, unit and data directory. Other steps on a member take the engine's own client. */
const ON_HOST = ['save-writes', 'resume-process']

/** The Health page opens with what these steps need. */
const IN_ACTIVITY = [
  'writes-slow',
  'writes-slower',
  'examine-statement',
  'undo-change',
  'client-errors-rose',
  'client-writes-failing',
]

function commandFor(
  { code, action, member }: NextStep,
  { clusterName, incidentId }: CommandContext,
): Command | undefined {
  if (action.kind === 'acknowledge') return { name: 'incidents acknowledge', operands: [incidentId] }
  if (action.kind === 'wait') return action.runId ? { name: 'operations wait', operands: [action.runId] } : undefined
  if (action.kind === 'operation') {
    const { member: memberId, to, group, slot, session, all, rebuild, settings = [] } = action.input
    return {
      name: 'plan',
      operands: [
        clusterName,
        action.verb,
        memberId === member?.nodeId ? member?.name : memberId,
        ...settings.map(({ name, value }) => `${name}=${value}`),
      ],
      options: { to, group, slot, session, all, rebuild },
    }
  }
  if (action.run) return { name: `operations ${action.run.request}`, operands: [action.run.id] }
  const ofCluster = (name: string): Command => ({ name, operands: [clusterName] })
  const ofMember = (name: string): Command => ({ name, operands: [clusterName, member?.name] })
  const commands: Partial<Record<AdviceTarget, Command>> = {
    ...(ON_HOST.includes(code) && { member: ofMember('cluster service') }),
    topology: ofCluster('observe'),
    replication: ofCluster('observe'),
    consensus: ofCluster('observe'),
    health: ofCluster(IN_ACTIVITY.includes(code) ? 'activity' : 'alerts'),
    sessions: ofMember('sessions'),
    logs: ofMember('logs'),
    'host-access': { ...ofMember('cluster service'), options: { detect: true } },
    'lost-writes': { name: 'incidents show', operands: [incidentId], options: { commits: true } },
    credentials:
      code === 'enter-credentials'
        ? { ...ofCluster('cluster set'), options: { 'from-file': 'password=FILE' } }
        : ofCluster('cluster show'),
    'cluster-settings': ofCluster('cluster show'),
    consumers: ofCluster('consumers'),
    readiness: ofCluster('readiness'),
    operations: ofCluster('operations'),
    lab: ofCluster('cluster fault heal'),
    shards: ofCluster('cluster shards'),
    transactions: ofCluster('data transactions'),
    hosts: { name: 'hosts', options: { members: true } },
    maintenance: { name: 'maintenance list' },
    services: { name: 'route list' },
    system: { name: 'doctor' },
  }
  return commands[action.target]
}

/** Null if no command follows the step. Members choose their own names, so none may become an option. */
export function commandOf(step: NextStep | null, context: CommandContext): string | null {
  const command = step && commandFor(step, context)
  return command ? lineOf(command) : null
}

/** The command that must precede an operation on a read-only cluster. */
export const allowingCommand = (clusterName: string): string =>
  lineOf({ name: 'cluster mode', operands: [clusterName, 'operate'] })

function lineOf(command: Command): string {
  const operands = command.operands?.filter((each) => each !== undefined) ?? []
  const options = Object.entries(command.options ?? {}).flatMap(([name, value]) =>
    !value ? [] : value === true ? `--${name}` : [`--${name}`, value],
  )
  const words = operands.some((each) => each.startsWith('-'))
    ? [...options, '--', ...operands]
    : [...operands, ...options]
  return commandLine(['quorate', ...command.name.split(' '), ...words])
}
