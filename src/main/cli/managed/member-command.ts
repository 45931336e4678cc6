/** `quorate cluster lie`, `trust`, `member`, `transfer` and `recover`: member behaviour, membership and leadership. */
import { Command, Argument, Option } from 'commander'
import { lookUpCluster, nameKey } from '#core/base'
import { BEHAVIOURS, type Behaviour } from '#contract/agent'
import { CHANGE_CALL } from '#contract/managed-change'
import { CREATE_TIMEOUT_MS, type ManagedMemberChange } from '#contract/managed'
import type { ClusterInfo } from '#contract/clusters'
import { supported } from '#managed/core/protocols'
import type { ConsoleClient } from '#wire/client'
import { EXIT, EXIT_CODES_HELP } from '../exit-codes'
import { clusterOption, dataOption, nodeArgument, type ClusterFlags } from '../flags'
import { failed, printed, type Outcome, type Finish } from '../outcome'
import { showClusterStatus, withManagedCluster, checkNodesExist, waitForOperation } from './managed-clusters'
import { parseGroup } from './shards/command'
import { describeLosses } from './shards/format'
import { parseHostArgument, sshOptions, withCommonOptions, type CommonOptions } from '../ssh-options'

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
    .description('make a member of a PBFT cluster Byzantine, or honest again')
    .argument('<cluster>', 'name or id')
    .addArgument(nodeArgument('<node>', 'for example n1'))
    .addArgument(new Argument('<behaviour>', 'what it does').choices(BEHAVIOURS))
    .addOption(dataOption(defaultDirectory))
    .action(async (cluster: string, node: string, behaviour: Behaviour, options: ClusterFlags) => {
      finish(await setByzantineBehaviour(options.data, cluster, node, behaviour))
    })
    .addHelpText(
      'after',
      `
equivocate sends conflicting messages, forge signs false messages and responses, silent sends nothing.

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
    .description('trust a PBFT member again that was proven Byzantine')
    .argument('<cluster>', 'name or id')
    .addArgument(nodeArgument('<node>', 'for example n3'))
    .addOption(dataOption(defaultDirectory))
    .action(async (cluster: string, node: string, options: ClusterFlags) => {
      finish(await trustMember(options.data, cluster, node))
    })
    .addHelpText(
      'after',
      `
Find the cause first: it ran other code, its disk lost data, or its key is compromised.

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
    'add, remove, replace, rebuild or promote a member; with fixed membership, only rebuild',
  )
  const subcommand = (name: string, description: string): Command =>
    withCommonOptions(member.command(name).description(description).addOption(clusterOption())).addOption(
      dataOption(defaultDirectory),
    )
  const change = async (options: MemberOptions, what: Change): Promise<void> => {
    finish(await changeMember(options, what))
  }
  subcommand('add', 'add a member; it joins as a learner, and is promoted once it has caught up')
    .addOption(new Option('--learner', 'it does not vote until it is promoted').conflicts('witness'))
    .addOption(new Option('--witness', 'Raft, primary-backup, chain: it votes, and stores no data'))
    .addOption(hostOption())
    .action((options: HostFlags & { learner?: boolean; witness?: boolean }) =>
      change(options, {
        kind: 'add',
        member: options.witness === true ? 'witness' : options.learner === true ? 'learner' : 'voter',
        ...hostField(options),
      }),
    )
  subcommand('remove', 'remove a member, stop its process and delete its directory')
    .addArgument(nodeArgument())
    .addOption(lossOption())
    .action((nodeId: string, options: MemberOptions) =>
      change(options, { kind: 'remove', nodeId, ...acceptLossField(options) }),
    )
  subcommand(
    'replace',
    'replace a member, which may be down: a new node catches up, then the two are swapped atomically',
  )
    .addArgument(nodeArgument())
    .addOption(lossOption())
    .addOption(hostOption())
    .action((nodeId: string, options: HostFlags) =>
      change(options, { kind: 'replace', nodeId, ...acceptLossField(options), ...hostField(options) }),
    )
  subcommand(
    'rebuild',
    'rebuild a damaged member from a quorum of the others: on a new node, or in place if membership is fixed',
  )
    .alias('refill')
    .addArgument(nodeArgument())
    .addOption(lossOption())
    .action((nodeId: string, options: MemberOptions) =>
      change(options, { kind: 'refill', nodeId, ...acceptLossField(options) }),
    )
  subcommand('cancel', 'roll back a replacement while the new node is still catching up').action(
    (options: MemberOptions) => change(options, { kind: 'cancel' }),
  )
  subcommand('promote', 'make a learner a voter')
    .addArgument(nodeArgument())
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
    'multi-primary and quorum: accept the loss of writes that exist only on members that are down or rebuilding',
  )
const acceptLossField = ({ acceptLoss }: MemberOptions) => (acceptLoss === true ? { acceptLoss } : {})

interface HostFlags extends MemberOptions {
  readonly host?: string
}
const hostOption = (): Option =>
  new Option(
    '--host <host>',
    'run the new node on this host of your SSH configuration; db4=10.0.0.8 sets the address that the other hosts connect to',
  )
const hostField = ({ host }: HostFlags) => (host === undefined ? {} : { host: parseHostArgument(host) })

/** `quorate cluster replace NAME MEMBER --host HOST` */
function replaceCommand(defaultDirectory: string, finish: Finish): Command {
  const command = new Command('replace')
    .description('replace a member, which may be down; the same as `member replace`')
    .argument('<cluster>', 'name or id')
    .addArgument(nodeArgument('<node>', 'for example n2'))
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
            stdout: `${completed.value.steps.map(({ nodeId }) => nodeId).join(' replaced ')}.\n${after.stdout ?? ''}`,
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
    .description('transfer leadership to a voter (default: the most up-to-date one)')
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
  const orNamed = options.cluster === undefined && !/^n\d+$/.test(nameKey(argument ?? '')) ? argument : undefined
  return withManagedCluster(
    options.data,
    options.cluster,
    async (connection, info) => {
      const to = argument === undefined || lookUpCluster([info], orNamed) ? null : nameKey(argument)
      const done = await connection.call(
        'sandbox.transfer',
        { clusterId: info.id, to, ...(group && { group: group.value }) },
        CHANGE_CALL,
      )
      const state = await connection.call('sandbox.state', { clusterId: info.id })
      const of = group?.value
        ? ` of group ${group.value}`
        : state.ok && state.value.shards
          ? ' of the configuration group'
          : ''
      return done.ok ? printed(`Leadership${of} was transferred${to === null ? '' : ` to ${to}`}.`) : failed(done.error)
    },
    { orNamed },
  )
}

function recoverCommand(defaultDirectory: string, finish: Finish): Command {
  return new Command('recover')
    .description('force recovery from the remaining members after a permanent loss of quorum')
    .argument('<cluster>', 'its full name, as confirmation')
    .option('--accept-loss', 'confirm that writes held only by the lost members are lost')
    .option(
      '--restart-terms',
      'instead, reset exhausted terms that prevent elections; loses nothing, and needs all members',
    )
    .addOption(dataOption(defaultDirectory))
    .action(async (name: string, options: ClusterFlags) => {
      finish(await recover(name, options))
    })
    .addHelpText(
      'after',
      `
Writes that only the lost members held are lost, even acknowledged ones. Bring the members back instead wherever that is possible.
In a sharded cluster only the groups that have lost their majority are forced. Without --accept-loss the command shows what would be lost.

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
  if (acceptLoss !== true && restartTerms !== true) {
    const rejected = await withManagedCluster(data, name, rejectUnconfirmedRecovery, { isReadOnly: true })
    // The missing confirmation is a usage error, whatever else is wrong.
    return { ...rejected, exitCode: EXIT.usage }
  }
  return withManagedCluster(data, name, async (connection, info) => {
    if (restartTerms === true) {
      const restarted = await connection.call('sandbox.restartTerms', { clusterId: info.id, name }, CHANGE_CALL)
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
      'The cluster continues without the lost members. Replace them with `quorate cluster member add`.'
    return {
      ...after,
      stdout: [...(losses === undefined ? [] : describeLosses(losses)), recoveryMessage, after.stdout].join('\n'),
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
      hint: 'Rebuild a damaged member, and replace one that is gone: see `quorate cluster member --help`.',
    })
  const inGroups =
    losses?.ok === true
      ? describeLosses(losses.value)
          .map((line) => `\n  ${line}`)
          .join('')
      : ''
  return failed({
    code: 'usage',
    message: `Writes that only ${lost.length === 0 ? 'the lost members' : lost.join(' and ')} hold would be lost permanently, even acknowledged ones.${inGroups}`,
    hint: 'Bring members back if they can come back. If they cannot, copy their directories: a recovery removes them, with all that is still intact in them. Then repeat this with --accept-loss.',
  })
}
