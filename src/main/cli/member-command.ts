/** `quorate cluster lie`, `trust`, `member`, `transfer` and `recover`: member behaviour, membership and leadership. */
import { Command, Argument, Option } from 'commander'
import { BEHAVIOURS, type Behaviour } from '../../contract/agent'
import { CREATE_TIMEOUT_MS, type ManagedMemberChange } from '../../contract/managed'
import type { ClusterInfo } from '../../contract/clusters'
import { supported } from '../../core/protocols'
import type { ConsoleClient } from '../../wire/client'
import { EXIT_CODES_HELP } from './exit-codes'
import { clusterOption, dataOption, type ClusterFlags } from './flags'
import { failed, stripControlCharacters, printed, type Outcome, type Finish } from './outcome'
import { showClusterStatus, withManagedCluster, checkNodesExist, waitForOperation } from './managed-clusters'
import { parseGroup } from './shards/command'
import { describeLosses } from './shards/format'
import { parseHostArgument, sshOptions, withCommonOptions, type CommonOptions } from './ssh-options'
import { lookUpCluster } from './find-cluster'

export function memberCommands(defaultDirectory: string, finish: Finish): readonly Command[] {
  return [
    lieCommand(defaultDirectory, finish),
    trustCommand(defaultDirectory, finish),
    memberCommand(defaultDirectory, finish),
    replaceCommand(defaultDirectory, finish),
    transferCommand(defaultDirectory, finish),
    recoverCommand(defaultDirectory, finish),
  ]
}

function lieCommand(defaultDirectory: string, finish: Finish): Command {
  return new Command('lie')
    .description('make a member of a PBFT cluster lie to the others, or be honest again')
    .argument('<cluster>', 'name or id')
    .argument('<node>', 'for example n1')
    .addArgument(new Argument('<behaviour>', 'what it does').choices(BEHAVIOURS))
    .addOption(dataOption(defaultDirectory))
    .action(async (cluster: string, node: string, behaviour: Behaviour, options: ClusterFlags) => {
      finish(await setByzantineBehaviour(options.data, cluster, node, behaviour))
    })
    .addHelpText(
      'after',
      `
equivocate tells different members different things, forge signs and answers what is not so, silent takes part in nothing.

Examples:
  $ quorate cluster lie generals n1 equivocate
  $ quorate cluster lie generals n1 honest
${EXIT_CODES_HELP}`,
    )
}

async function setByzantineBehaviour(
  dataDirectory: string,
  cluster: string,
  nodeId: string,
  behaviour: Behaviour,
): Promise<Outcome> {
  return withManagedCluster(dataDirectory, cluster, async (connection, info) => {
    const nodeError = await checkNodesExist(connection, info, [nodeId])
    if (nodeError !== null) return nodeError
    const done = await connection.call('sandbox.lie', { clusterId: info.id, nodeId, behaviour })
    return done.ok ? showClusterStatus(connection, info) : failed(done.error)
  })
}

function trustCommand(defaultDirectory: string, finish: Finish): Command {
  return new Command('trust')
    .description('trust a member of a PBFT cluster again that was proved to have lied')
    .argument('<cluster>', 'name or id')
    .argument('<node>', 'for example n3')
    .addOption(dataOption(defaultDirectory))
    .action(async (cluster: string, node: string, options: ClusterFlags) => {
      finish(await trustMember(options.data, cluster, node))
    })
    .addHelpText(
      'after',
      `
Find out first why it lied: it ran something else, its disk forgot what it had said, or its key is in other hands.

Examples:
  $ quorate cluster trust generals n3
${EXIT_CODES_HELP}`,
    )
}

async function trustMember(dataDirectory: string, cluster: string, nodeId: string): Promise<Outcome> {
  return withManagedCluster(dataDirectory, cluster, async (connection, info) => {
    const done = await connection.call('sandbox.trust', { clusterId: info.id, nodeId })
    return done.ok ? printed(`${nodeId} is trusted again.`) : failed(done.error)
  })
}

function memberCommand(defaultDirectory: string, finish: Finish): Command {
  const member = new Command('member').description(
    'add, remove, replace, refill or promote a member; where members are fixed, refill alone',
  )
  const subcommand = (name: string, description: string): Command =>
    withCommonOptions(member.command(name).description(description).addOption(clusterOption())).addOption(
      dataOption(defaultDirectory),
    )
  const change = async (options: MemberOptions, what: Change): Promise<void> => {
    finish(await changeMember(options, what))
  }
  subcommand('add', 'start a node more; it learns first, and votes by itself once it has caught up')
    .addOption(new Option('--learner', 'it does not vote until it is promoted').conflicts('witness'))
    .addOption(
      new Option('--witness', 'Raft, primary-backup, chain: it votes and keeps no data, and never does anything else'),
    )
    .addOption(hostOption())
    .action((options: HostFlags & { learner?: boolean; witness?: boolean }) =>
      change(options, {
        kind: 'add',
        member: options.witness === true ? 'witness' : options.learner === true ? 'learner' : 'voter',
        ...hostField(options),
      }),
    )
  subcommand('remove', 'take a member out; its process ends and its folder is removed')
    .argument('<node>')
    .addOption(lossOption())
    .action((nodeId: string, options: MemberOptions) =>
      change(options, { kind: 'remove', nodeId, ...acceptLossField(options) }),
    )
  subcommand(
    'replace',
    'put a new node in the place of a member, which may be down: it catches up, then the group swaps the two in one step',
  )
    .argument('<node>')
    .addOption(lossOption())
    .addOption(hostOption())
    .action((nodeId: string, options: HostFlags) =>
      change(options, { kind: 'replace', nodeId, ...acceptLossField(options), ...hostField(options) }),
    )
  subcommand(
    'rebuild',
    'fill a damaged member again from the others: a new node gets what a quorum of them agrees on, and takes its place; where members are fixed, the same node',
  )
    .alias('refill')
    .argument('<node>')
    .addOption(lossOption())
    .action((nodeId: string, options: MemberOptions) =>
      change(options, { kind: 'refill', nodeId, ...acceptLossField(options) }),
    )
  subcommand('cancel', 'end a replacement while the new node still catches up: that node is taken back').action(
    (options: MemberOptions) => change(options, { kind: 'cancel' }),
  )
  subcommand('promote', 'make a learner a voter')
    .argument('<node>')
    .action((nodeId: string, options: MemberOptions) => change(options, { kind: 'promote', nodeId }))
  return member.addHelpText(
    'after',
    `
Examples:
  $ quorate cluster member add
  $ quorate cluster member add demo --witness
  $ quorate cluster member remove demo n2
  $ quorate cluster member replace demo n2
  $ quorate cluster member rebuild demo n2
${EXIT_CODES_HELP}`,
  )
}

interface MemberOptions extends ClusterFlags, CommonOptions {
  readonly acceptLoss?: boolean
}
const lossOption = (): Option =>
  new Option(
    '--accept-loss',
    'multi-primary and quorum: give up the writes that only members hold which are down or being filled',
  )
const acceptLossField = ({ acceptLoss }: MemberOptions) => (acceptLoss === true ? { acceptLoss } : {})

interface HostFlags extends MemberOptions {
  readonly host?: string
}
const hostOption = (): Option =>
  new Option(
    '--host <host>',
    'run the new node on this host of your SSH configuration; db4=10.0.0.8 names the address that hosts use among themselves',
  )
const hostField = ({ host }: HostFlags) => (host === undefined ? {} : { host: parseHostArgument(host) })

/** `quorate cluster replace NAME MEMBER --host HOST` */
function replaceCommand(defaultDirectory: string, finish: Finish): Command {
  const command = new Command('replace')
    .description('put a new node in the place of a member, which may be down; the same as `member replace`')
    .argument('<cluster>', 'name or id')
    .argument('<node>', 'for example n2')
    .addOption(lossOption())
    .addOption(hostOption())
  return withCommonOptions(command)
    .addOption(dataOption(defaultDirectory))
    .action(async (cluster: string, nodeId: string, options: HostFlags) => {
      finish(
        await changeMember(
          { ...options, cluster },
          { kind: 'replace', nodeId, ...acceptLossField(options), ...hostField(options) },
        ),
      )
    })
    .addHelpText(
      'after',
      `
Examples:
  $ quorate cluster replace west n2 --host db4
${EXIT_CODES_HELP}`,
    )
}

type Change = ManagedMemberChange | { readonly kind: 'cancel' }

async function changeMember(options: MemberOptions, change: Change): Promise<Outcome> {
  return withManagedCluster(
    options.data,
    options.cluster,
    async (connection, info) => {
      const nodeError = 'nodeId' in change ? await checkNodesExist(connection, info, [change.nodeId]) : null
      if (nodeError !== null) return nodeError
      const done =
        change.kind === 'cancel'
          ? await connection.call('sandbox.cancel', { clusterId: info.id, kind: 'replace' })
          : await connection.call(
              'sandbox.member',
              { clusterId: info.id, change, ...sshOptions(options) },
              { timeoutMs: CREATE_TIMEOUT_MS },
            )
      const completed = done.ok ? await waitForOperation(connection, info, change.kind === 'cancel') : done
      if (!completed.ok) return failed(completed.error)
      const after = await showClusterStatus(connection, info)
      return completed.value?.kind === 'replace' && completed.value.phase === 'done'
        ? {
            ...after,
            stdout: `${completed.value.steps.map(({ nodeId }) => nodeId).join(' took the place of ')}.\n${after.stdout ?? ''}`,
          }
        : after
    },
    options,
  )
}

interface TransferOptions extends ClusterFlags {
  readonly group?: string
}

function transferCommand(defaultDirectory: string, finish: Finish): Command {
  return new Command('transfer')
    .description('hand leadership to a voter; to the most up-to-date one where none is named')
    .usage('[options] [cluster] [node]')
    .argument('[node]')
    .option('--group <group>', 'in this group of a sharded cluster (default: 0, the configuration group)')
    .addOption(clusterOption())
    .addOption(dataOption(defaultDirectory))
    .action(async (node: string | undefined, options: TransferOptions) => {
      finish(await transfer(options, node))
    })
    .addHelpText(
      'after',
      `
Examples:
  $ quorate cluster transfer
  $ quorate cluster transfer demo n3
  $ quorate cluster transfer shop n3 --group 2
${EXIT_CODES_HELP}`,
    )
}

async function transfer(options: TransferOptions, argument: string | undefined): Promise<Outcome> {
  const group = options.group === undefined ? null : parseGroup(options.group)
  if (group?.ok === false) return failed(group.error)
  const orNamed = options.cluster === undefined && !/^n\d+$/.test(argument ?? '') ? argument : undefined
  return withManagedCluster(
    options.data,
    options.cluster,
    async (connection, info) => {
      const to = lookUpCluster([info], orNamed) ? null : (argument ?? null)
      const done = await connection.call('sandbox.transfer', {
        clusterId: info.id,
        to,
        ...(group && { group: group.value }),
      })
      const state = await connection.call('sandbox.state', { clusterId: info.id })
      const of = group?.value
        ? ` of group ${group.value}`
        : state.ok && state.value.shards
          ? ' of the configuration group'
          : ''
      return done.ok ? printed(`Leadership${of} was handed ${to === null ? 'on' : `to ${to}`}.`) : failed(done.error)
    },
    { orNamed },
  )
}

function recoverCommand(defaultDirectory: string, finish: Finish): Command {
  return new Command('recover')
    .description('give up a majority that is lost for good: those that are left go on without it')
    .argument('<cluster>', 'its full name, as confirmation')
    .option('--accept-loss', 'what only the lost members held is lost: say that this is understood')
    .option(
      '--restart-terms',
      'instead: begin the terms again where they are used up, so that nobody can be elected; loses nothing, and needs all members',
    )
    .addOption(dataOption(defaultDirectory))
    .action(async (name: string, options: ClusterFlags) => {
      finish(await recover(name, options))
    })
    .addHelpText(
      'after',
      `
Writes that only the lost members held are lost, even acknowledged ones. Bring the members back instead wherever that is possible.
In a sharded cluster only the groups that have lost their majority are forced. Without --accept-loss the command says what would be lost.

Examples:
  $ quorate cluster recover demo --accept-loss
  $ quorate cluster recover demo --restart-terms
${EXIT_CODES_HELP}`,
    )
}

async function recover(
  name: string,
  { data, acceptLoss, restartTerms }: ClusterFlags & { acceptLoss?: boolean; restartTerms?: boolean },
): Promise<Outcome> {
  return withManagedCluster(data, name, async (connection, info) => {
    if (acceptLoss !== true && restartTerms !== true) return rejectUnconfirmedRecovery(connection, info)
    if (restartTerms === true) {
      const restarted = await connection.call('sandbox.restartTerms', { clusterId: info.id, name })
      return restarted.ok ? showClusterStatus(connection, info) : failed(restarted.error)
    }
    const done = await connection.call(
      'sandbox.recover',
      { clusterId: info.id, name },
      { timeoutMs: CREATE_TIMEOUT_MS },
    )
    if (!done.ok) return failed(done.error)
    const after = await showClusterStatus(connection, info)
    const { losses } = done.value
    const recoveryMessage =
      'The cluster goes on without the lost members. Add others in their place with `quorate cluster member add`.'
    return {
      ...after,
      stdout: stripControlCharacters(
        [...(losses === undefined ? [] : describeLosses(losses)), recoveryMessage, after.stdout].join('\n'),
      ),
    }
  })
}

async function rejectUnconfirmedRecovery(connection: ConsoleClient, info: ClusterInfo): Promise<Outcome> {
  const state = await connection.call('sandbox.state', { clusterId: info.id })
  if (!state.ok) return failed(state.error)
  const possible = supported(state.value.protocol, 'recover')
  if (!possible.ok) return failed(possible.error)
  const lost = state.value.nodes.filter((node) => node.state !== 'running').map(({ nodeId }) => nodeId)
  const losses = state.value.shards && (await connection.call('shards.losses', { clusterId: info.id }))
  const view = await connection.call('clusters.view', { clusterId: info.id })
  const hasQuorum =
    losses === undefined
      ? view.ok && ['quorate', 'at-risk'].includes(view.value.derivation.state)
      : losses.ok && losses.value.groups.length === 0
  if (hasQuorum)
    return failed({
      code: 'still-quorate',
      message: `${info.name} has its quorum, so it needs no recovery.`,
      hint: 'Refill a damaged member, and replace one that is gone: see `quorate cluster member --help`.',
    })
  const inGroups =
    losses?.ok === true
      ? describeLosses(losses.value)
          .map((line) => `\n  ${line}`)
          .join('')
      : ''
  return failed({
    code: 'usage',
    message: `Writes that only ${lost.length === 0 ? 'the lost members' : lost.join(' and ')} hold would be lost for good, even acknowledged ones.${inGroups}`,
    hint: 'Bring members back if they can come back. If they cannot, copy their folders: a recovery removes them, with all that is still intact in them. Then repeat this with --accept-loss.',
  })
}
