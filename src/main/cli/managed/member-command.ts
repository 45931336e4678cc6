/** `quorate cluster lie`, `trust`, `member`, `transfer` and `recover`: member behaviour, membership and leadership. */
import { Command, Argument, Option } from 'commander'
import { lookUpCluster, nameKey } from '#core/base'
import { BEHAVIOURS, type Behaviour } from '#contract/agent'
import { CHANGE_CALL } from '#contract/managed-change'
import { CREATE_TIMEOUT_MS, type ManagedMemberChange } from '#contract/managed'
import type { ClusterInfo } from '#contract/clusters'
import { supported } from '#managed/core/protocols'
import type { Context, Calls } from '../context'
import { defineCommand, type Definition } from '../define-command'
import { EXIT, EXIT_CODES_HELP } from '../exit-codes'
import { clusterOption, nodeArgument, type ClusterFlags } from '../flags'
import { CommandError, must, failed, printed, type Outcome } from '../outcome'
import { managedClusterOr, ON_HOSTS, showClusterStatus, checkNodesExist, waitForOperation } from './managed-clusters'
import { parseGroup } from './shards/command'
import { describeLosses } from './shards/format'
import { hostOptions, parseHostArgument, sshOptions, type CommonOptions } from '../ssh-options'
import { trustCertificates } from '../trust-certificates'

export function memberCommands(): readonly Command[] {
  return [lieCommand(), trustCommand(), memberCommand(), transferCommand(), recoverCommand()]
}

function lieCommand(): Command {
  return defineCommand({
    name: 'lie',
    description: 'make a member of a PBFT cluster Byzantine, or honest again',
    intent: 'operates',
    json: false,
    run: setByzantineBehaviour,
  })
    .argument('<cluster>', 'cluster name or id')
    .addArgument(nodeArgument('<node>', 'for example n1'))
    .addArgument(new Argument('<behaviour>', 'how the member behaves').choices(BEHAVIOURS))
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
  context: Context,
  _cluster: string,
  nodeId: string,
  behaviour: Behaviour,
): Promise<Outcome> {
  const info = await context.cluster('managed')
  await checkNodesExist(context, info, [nodeId])
  await context.call('sandbox.lie', { clusterId: info.id, nodeId, behaviour })
  return showClusterStatus(context, info)
}

function trustCommand(): Command {
  return defineCommand({
    name: 'trust',
    description: 'trust the new TLS certificate of a member, or a PBFT member that was proven Byzantine',
    intent: 'operates',
    json: false,
    run: trustMember,
  })
    .argument('<cluster>', 'cluster name or id')
    .addArgument(nodeArgument('[node]', 'for example n3; default in an attached cluster: all with a new certificate'))
    .option('--fingerprint <sha256>', 'trust only the certificate with this fingerprint')
    .addHelpText(
      'after',
      `
Get a certificate's fingerprint on its server, with: openssl x509 -noout -fingerprint -sha256 -in FILE

For PBFT, find the cause first: the member ran different code, its disk lost data, or its key is compromised.

Examples:
  $ quorate cluster trust orders
  $ quorate cluster trust generals n3
${EXIT_CODES_HELP}`,
    )
}

async function trustMember(
  context: Context<{ readonly fingerprint?: string }>,
  _cluster: string,
  nodeId?: string,
): Promise<Outcome> {
  const info = await context.cluster()
  if (!info.isManaged) return trustCertificates(context, info, nodeId)
  if (nodeId === undefined || context.flags.fingerprint !== undefined)
    return failed({ code: 'usage', message: 'In a managed cluster, specify a member and no fingerprint.' })
  await context.call('sandbox.trust', { clusterId: info.id, nodeId })
  return printed(`${nodeId} is trusted again.`)
}

function memberCommand(): Command {
  const member = new Command('member').description(
    'add, remove, replace, rebuild or promote a member; if membership is fixed, only rebuild is available',
  )
  const subcommand = <Flags, Arguments extends unknown[]>(definition: Definition<Flags, Arguments>): Command => {
    const command = defineCommand({ ...ON_HOSTS, options: () => [clusterOption(), ...hostOptions()], ...definition })
    member.addCommand(command)
    return command
  }

  subcommand({
    name: 'add',
    description: 'add a member; it joins as a learner, and is promoted once it has caught up',
    run: (context: Context<HostFlags & { learner?: boolean; witness?: boolean }>) =>
      changeMember(context, {
        kind: 'add',
        member: context.flags.witness === true ? 'witness' : context.flags.learner === true ? 'learner' : 'voter',
        ...hostField(context.flags),
      }),
  })
    .addOption(
      new Option('--learner', 'add the member as a learner, which does not vote until it is promoted').conflicts(
        'witness',
      ),
    )
    .addOption(new Option('--witness', 'Raft, primary-backup, chain: the new member votes, but stores no data'))
    .addOption(hostOption())
  subcommand({
    name: 'remove',
    description: 'remove a member, stop its process and delete its directory',
    run: (context: Context<MemberOptions>, nodeId: string) =>
      changeMember(context, { kind: 'remove', nodeId, ...acceptLossField(context.flags) }),
  })
    .addArgument(nodeArgument())
    .addOption(lossOption())
  subcommand({
    name: 'replace',
    description: 'replace a member, which may be down: a new node catches up, then the two are swapped atomically',
    run: (context: Context<HostFlags>, nodeId: string) =>
      changeMember(context, {
        kind: 'replace',
        nodeId,
        ...acceptLossField(context.flags),
        ...hostField(context.flags),
      }),
  })
    .addArgument(nodeArgument())
    .addOption(lossOption())
    .addOption(hostOption())
  subcommand({
    name: 'rebuild',
    description:
      'rebuild a damaged member from a quorum of the others: on a new node, or in place if membership is fixed',
    run: (context: Context<MemberOptions>, nodeId: string) =>
      changeMember(context, { kind: 'refill', nodeId, ...acceptLossField(context.flags) }),
  })
    .addArgument(nodeArgument())
    .addOption(lossOption())
  subcommand({
    name: 'cancel',
    description: 'roll back a replacement while the new node is still catching up',
    run: (context: Context<MemberOptions>) => changeMember(context, { kind: 'cancel' }),
  })
  subcommand({
    name: 'promote',
    description: 'make a learner a voter',
    run: (context: Context<MemberOptions>, nodeId: string) => changeMember(context, { kind: 'promote', nodeId }),
  }).addArgument(nodeArgument())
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
    'run the new node on this host from your SSH configuration; db4=10.0.0.8 sets the address that the other hosts connect to',
  )
const hostField = ({ host }: HostFlags) => (host === undefined ? {} : { host: parseHostArgument(host) })

type Change = ManagedMemberChange | { readonly kind: 'cancel' }

async function changeMember(context: Context<MemberOptions>, change: Change): Promise<Outcome> {
  const info = await context.cluster('managed')
  if ('nodeId' in change) await checkNodesExist(context, info, [change.nodeId])
  if (change.kind === 'cancel') await context.call('sandbox.cancel', { clusterId: info.id, kind: 'replace' })
  else
    await context.call(
      'sandbox.member',
      { clusterId: info.id, change, ...sshOptions(context.flags) },
      { timeoutMs: CREATE_TIMEOUT_MS },
    )
  const completed = await waitForOperation(context, info, change.kind === 'cancel')
  const after = await showClusterStatus(context, info)
  return completed?.kind === 'replace' && completed.phase === 'done'
    ? { ...after, stdout: `${completed.steps.map(({ nodeId }) => nodeId).join(' replaced ')}.\n${after.stdout ?? ''}` }
    : after
}

interface TransferOptions extends ClusterFlags {
  readonly group?: string
}

function transferCommand(): Command {
  return defineCommand({
    name: 'transfer',
    description: 'transfer leadership to a voter (default: the most up-to-date one)',
    intent: 'operates',
    json: false,
    run: transfer,
  })
    .usage('[options] [cluster] [node]')
    .argument('[node]')
    .option(
      '--group <group>',
      'transfer leadership in this group of a sharded cluster (default: 0, the configuration group)',
    )
    .addOption(clusterOption())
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

async function transfer(context: Context<TransferOptions>, argument: string | undefined): Promise<Outcome> {
  const options = context.flags
  const group = options.group === undefined ? null : must(parseGroup(options.group))
  const orNamed = options.cluster === undefined && !/^n\d+$/.test(nameKey(argument ?? '')) ? argument : undefined
  const info = await managedClusterOr(context, orNamed)
  const to = argument === undefined || lookUpCluster([info], orNamed) ? null : nameKey(argument)
  await context.call('sandbox.transfer', { clusterId: info.id, to, ...(group !== null && { group }) }, CHANGE_CALL)
  const state = await context.attempt('sandbox.state', { clusterId: info.id })
  const of = group ? ` of group ${group}` : state.ok && state.value.shards ? ' of the configuration group' : ''
  return printed(`Leadership${of} was transferred${to === null ? '' : ` to ${to}`}.`)
}

function recoverCommand(): Command {
  return defineCommand({
    name: 'recover',
    description: 'force recovery from the remaining members after a permanent loss of quorum',
    json: false,
    intent: (flags) => (isConfirmed(flags) ? 'operates' : 'reads'),
    // The missing confirmation is a usage error, whatever else is wrong.
    onFailure: (failure, { flags }) => ({ ...failed(failure), ...(!isConfirmed(flags) && { exitCode: EXIT.usage }) }),
    run: recover,
  })
    .argument('<cluster>', "the cluster's full name, as confirmation")
    .option('--accept-loss', 'accept the loss of writes that exist only on the lost members')
    .option(
      '--restart-terms',
      'only reset the terms, if they have run out and block elections; loses no data, and requires all members',
    )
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

interface RecoverFlags {
  readonly acceptLoss?: boolean
  readonly restartTerms?: boolean
}

const isConfirmed = ({ acceptLoss, restartTerms }: RecoverFlags): boolean =>
  acceptLoss === true || restartTerms === true

async function recover(context: Context<RecoverFlags>, name: string): Promise<Outcome> {
  const info = await context.cluster('managed')
  if (!isConfirmed(context.flags)) return rejectUnconfirmedRecovery(context, info)
  if (context.flags.restartTerms === true) {
    await context.call('sandbox.restartTerms', { clusterId: info.id, name }, CHANGE_CALL)
    return showClusterStatus(context, info)
  }
  const done = await context.call('sandbox.recover', { clusterId: info.id, name }, { timeoutMs: CREATE_TIMEOUT_MS })
  const after = await showClusterStatus(context, info)
  const { losses } = done
  const recoveryMessage =
    'The cluster continues without the lost members. Replace them with `quorate cluster member add`.'
  return {
    ...after,
    stdout: [...(losses === undefined ? [] : describeLosses(losses)), recoveryMessage, after.stdout].join('\n'),
  }
}

async function rejectUnconfirmedRecovery({ call, attempt }: Calls, info: ClusterInfo): Promise<Outcome> {
  const state = await call('sandbox.state', { clusterId: info.id })
  must(supported(state.protocol, 'recover'))
  const lost = state.nodes.filter((node) => node.state !== 'running').map(({ nodeId }) => nodeId)
  const losses = state.shards && (await attempt('shards.losses', { clusterId: info.id }))
  const view = await attempt('clusters.view', { clusterId: info.id })
  const hasQuorum =
    losses === undefined
      ? view.ok && ['quorate', 'at-risk'].includes(view.value.derivation.state)
      : losses.ok && losses.value.groups.length === 0
  if (hasQuorum)
    throw new CommandError({
      code: 'still-quorate',
      message: `${info.name} has a quorum, so it needs no recovery.`,
      hint: 'Rebuild a damaged member, and replace one that is gone: see `quorate cluster member --help`.',
    })
  const inGroups =
    losses?.ok === true
      ? describeLosses(losses.value)
          .map((line) => `\n  ${line}`)
          .join('')
      : ''
  throw new CommandError({
    code: 'usage',
    message: `Writes held only by ${lost.length === 0 ? 'the lost members' : lost.join(' and ')} would be lost permanently, even acknowledged ones.${inGroups}`,
    hint: 'Bring the members back if possible. Otherwise, copy their directories first: recovery deletes them, including any intact data. Then repeat this command with --accept-loss.',
  })
}
