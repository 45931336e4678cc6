/** `quorate cluster`: creates clusters and manages their lifecycle. */
import { Command, InvalidArgumentError, Option } from 'commander'
import { PORT_MAX, PORT_MIN } from '#contract/fields'
import {
  checkShards,
  COMMIT_PROTOCOLS,
  SHARD_NODES_MAX,
  SHARD_NODES_MIN,
  SHARDS_MAX,
  THREE_PHASE_WARNING,
} from '#contract/shards'
import { isContainerAddress, present, splitAddresses } from '#core/base'
import {
  checkShape,
  OPTION_NAMES,
  PROTOCOL_NAMES,
  PROTOCOLS,
  type ProtocolDescription,
  type ProtocolName,
} from '#managed'
import { attachAddress, detach, forgetMember, type AttachFlags } from './attached-clusters'
import { attachedSettingCommands } from './attached-settings-commands'
import type { Context } from './context'
import { defineCommand } from './define-command'
import { EXIT_CODES_HELP } from './exit-codes'
import { faultCommand } from './managed/fault-command'
import type { HelpGroup } from './help'
import { memberCommands } from './managed/member-command'
import type { ConsoleSetup } from './open-console'
import { operationSettingsCommands } from './operation-settings-commands'
import { optionsCommand } from './managed/options-command'
import { abort, must, failed, type Outcome } from './outcome'
import { flagOf, parseProtocolOptions, type ProtocolFlags } from './managed/protocol-options'
import { parseInteger } from './parse-values'
import {
  ON_HOSTS,
  ADOPT,
  removeCluster,
  startCluster,
  showStatus,
  stopCluster,
  upgradeCluster,
  type UpRequest,
} from './managed/managed-clusters'
import { shardsCommand } from './managed/shards/command'
import { hostOptions, parseHostArgument, sshOptions, type CommonOptions } from './ssh-options'
import { ADDRESSES_HELP, EXAMPLE_ADDRESS, readTarget, withTargetOptions } from './target'
import { NAME_THE_ENGINE, withDetectedEngine } from './detect-address'
import { backupsCommand } from './backups-command'
import { placeCommand } from './place-command'
import { setupCommand } from './setup/command'
import { listCommand } from './status-command'
import { attachContainers } from './containers'

const NODE_COUNTS = [...new Set(PROTOCOL_NAMES.flatMap((name) => PROTOCOLS[name].sizes))].sort(
  (left, right) => left - right,
)
const LOCAL_CLUSTER = 'Local cluster'

/** In the order of the help. */
const SUBCOMMANDS: Readonly<Record<HelpGroup, readonly string[]>> = {
  'Observe:': [
    'list',
    'status',
    'setup',
    'attach',
    'detach',
    'add-address',
    'forget',
    'trust',
    'canary',
    'depends',
    'place',
    'backups',
  ],
  'Operate:': [
    'up',
    'start',
    'stop',
    'upgrade',
    'remove',
    'adopt',
    'member',
    'transfer',
    'options',
    'shards',
    'recover',
    'mode',
    'manager',
    'critical',
    'operator',
    'service',
  ],
  'Learn:': ['fault', 'lie'],
}

export interface ClusterCommandOptions {
  readonly dataDirectory: string
  readonly environment: NodeJS.ProcessEnv
  readonly up: (request: UpRequest) => Promise<Outcome>
}

interface Flags extends CommonOptions {
  readonly data: string
}

interface CreateFlags extends Flags, ProtocolFlags {
  readonly protocol?: ProtocolName
  readonly nodes?: string
  readonly witnesses?: string
  readonly shards?: string
  readonly commit?: (typeof COMMIT_PROTOCOLS)[number]
  readonly hosts?: string
  readonly port?: string
}

const SHARDED_COUNTS = `with --shards, ${SHARD_NODES_MIN} to ${SHARD_NODES_MAX}`

function validateNodeCount(text: string): string {
  if (
    NODE_COUNTS.includes(parseCount(text)) ||
    (parseCount(text) >= SHARD_NODES_MIN && parseCount(text) <= SHARD_NODES_MAX)
  )
    return text
  throw new InvalidArgumentError(`Allowed choices are ${NODE_COUNTS.join(', ')}; ${SHARDED_COUNTS}.`)
}

function upCommand(options: ClusterCommandOptions): Command {
  const command = defineCommand({
    name: 'up',
    description:
      'create a managed cluster, or start an existing one; if the cluster is local and no console is running, also run a console in the foreground',
    options: hostOptions,
    async run({ flags }: Context<CreateFlags>, name: string = LOCAL_CLUSTER) {
      const outcome = await createFromFlags(name, flags, options)
      return flags.json === true && flags.commit === 'three-phase' && outcome.stderr === undefined
        ? { ...outcome, stderr: `Warning: ${THREE_PHASE_WARNING}\n` }
        : outcome
    },
  })
    .argument('[cluster]', `name of the cluster (default: "${LOCAL_CLUSTER}")`)
    .addOption(new Option('--protocol <protocol>', 'replication protocol (default: raft)').choices(PROTOCOL_NAMES))
    .option(
      '--hosts <list>',
      'run the cluster on these hosts from your SSH configuration, where it keeps running without a console; use the form db2=10.0.0.5 to set the address that the other hosts connect to',
    )
    .option(
      '--port <port>',
      'member port on each host (default: any free port), also used for members added later; additional members on a host use the next ports',
    )
    .addOption(
      new Option('--nodes <count>', `how many nodes hold the data (default: 3; 4 for pbft; ${SHARDED_COUNTS})`)
        .choices(NODE_COUNTS.map(String))
        .argParser(validateNodeCount),
    )
    .option(
      '--shards <count>',
      `spread the keys over this many Raft groups, 1 to ${SHARDS_MAX} (default: not sharded); more can be added later`,
    )
    .addOption(
      new Option(
        '--commit <protocol>',
        'with --shards: the transaction commit protocol (default: two-phase); three-phase is for local clusters',
      ).choices(COMMIT_PROTOCOLS),
    )
    .option(
      '--witnesses <count>',
      'for primary-backup and chain clusters: the number of additional members that only vote on membership (default: 0)',
    )
  for (const name of OPTION_NAMES) command.addOption(flagOf(name))
  return command
}

const parseCount = (text: string): number => (/^\d+$/.test(text) ? Number(text) : Number.NaN)

/**
 * Returns the node count for one member per host. Witnesses get dedicated hosts if at least the default number of nodes
 * remains.
 */
function defaultNodeCount(hosts: number | undefined, witnesses: number, sizes: ProtocolDescription['sizes']): number {
  if (hosts === undefined) return sizes[1]
  return hosts - witnesses >= sizes[1] ? hosts - witnesses : hosts
}

async function createFromFlags(name: string, flags: CreateFlags, options: ClusterCommandOptions): Promise<Outcome> {
  const { protocol = 'raft', commit } = flags
  if (name.trim() === '') return failed({ code: 'usage', message: 'The name of the cluster is empty.' })
  const { title, sizes } = PROTOCOLS[protocol]
  const hosts = flags.hosts === undefined ? undefined : splitAddresses(flags.hosts).map(parseHostArgument)
  const witnesses = parseCount(flags.witnesses ?? '0')
  const nodes = flags.nodes === undefined ? defaultNodeCount(hosts?.length, witnesses, sizes) : parseCount(flags.nodes)
  const shards = flags.shards === undefined ? undefined : parseCount(flags.shards)
  const sharded = checkShards({ protocol, nodes, shards, commit, isOnHosts: hosts !== undefined })
  if (!sharded.ok) return failed({ ...sharded.error, code: 'usage' })
  if (shards === undefined && !sizes.includes(nodes)) {
    return failed({
      code: 'usage',
      message: `A ${title} cluster cannot have ${String(nodes)} nodes.`,
      hint: `Set --nodes to one of ${sizes.join(', ')}.${hosts === undefined ? '' : ' A host can run several nodes.'}`,
    })
  }
  const port = flags.port === undefined ? null : must(parseInteger(flags.port, PORT_MIN, PORT_MAX, 'port for a member'))
  const shapeCheck = checkShape({ protocol, nodes, witnesses })
  if (!shapeCheck.ok) return failed({ ...shapeCheck.error, code: 'usage' })
  const protocolOptions = must(parseProtocolOptions(protocol, flags, nodes))
  return options.up({
    dataDirectory: flags.data,
    name,
    nodes,
    protocol,
    given: {
      ...(flags.protocol && { protocol }),
      ...(flags.nodes !== undefined && { nodes }),
      ...(flags.witnesses !== undefined && { witnesses }),
    },
    ...(witnesses > 0 && { witnesses }),
    ...(protocolOptions !== null && { options: protocolOptions }),
    ...(shards !== undefined && { shards }),
    ...(commit && { commit }),
    ...(hosts && { hosts }),
    ...(port && { port }),
    ...sshOptions(flags),
    nodeFile: flags.nodeFile,
  })
}

const STOPPING = {
  ...ON_HOSTS,
  setup: (command: Command): ConsoleSetup => ({ ...ON_HOSTS.setup(command), startsNoMember: true }),
}

const lifeCycleCommands = (): Command[] => [
  defineCommand({
    name: 'stop',
    description: 'stop all members of a cluster',
    ...STOPPING,
    run: (context: Context<{ readonly delete?: boolean }>) =>
      (context.flags.delete ? removeCluster : stopCluster)(context),
  })
    .argument('[cluster]')
    .option('--delete', "also delete the cluster's directories and history"),
  defineCommand({
    name: 'start',
    description: 'start a stopped cluster; a local one needs a running console',
    ...ON_HOSTS,
    run: startCluster,
  }).argument('[cluster]'),
  defineCommand({
    name: 'upgrade',
    description: 'upgrade members on SSH hosts to this version one by one, the leader last',
    ...ON_HOSTS,
    run: upgradeCluster,
  }).argument('[cluster]'),
  defineCommand({
    name: 'remove',
    description: 'stop a cluster and delete its data on every host',
    ...STOPPING,
    run: (context: Context<{ readonly yes?: boolean }>, name: string) =>
      context.flags.yes
        ? removeCluster(context)
        : abort(
            'usage',
            `If ${name} is a managed cluster, all its data would be lost.`,
            'Repeat this command with --yes to confirm. For an attached cluster, use `quorate cluster detach`, which leaves the cluster unchanged.',
          ),
  })
    .argument('<cluster>')
    .option('--yes', "confirm deletion of the cluster's data"),
  defineCommand({ ...ADOPT, options: hostOptions }).arguments('<host> [cluster]'),
  defineCommand({
    name: 'status',
    description: 'show members, processes and active faults',
    ...ON_HOSTS,
    intent: 'reads',
    run: showStatus,
  }).argument('[cluster]'),
]

const attachCommands = (environment: NodeJS.ProcessEnv): Command[] => [
  withTargetOptions(
    defineCommand({
      name: 'attach',
      description: 'monitor an existing cluster from the running console',
      intent: 'saves',
      options: hostOptions,
      async run(context: Context<Flags & AttachFlags>, typed: string, name?: string) {
        const { flags } = context
        if (isContainerAddress(typed)) return attachContainers(context, typed, name, environment)
        const detected = await withDetectedEngine(typed, flags, flags.data, environment)
        if (!detected.ok && flags.allowDown) return failed({ ...detected.error, hint: NAME_THE_ENGINE })
        const text = detected.ok ? detected.value : typed
        const target = must(await readTarget(text, flags, environment))
        return target.kind === 'address'
          ? attachAddress(context, target, name, flags)
          : abort(
              'usage',
              `${target.name} is not an address.`,
              `Specify HOST:PORT, or an address like ${EXAMPLE_ADDRESS}.`,
            )
      },
    }),
  )
    .arguments('<address> [cluster]')
    .option('--allow-down', 'attach even if no member responds; you must specify the engine and every member’s address')
    .addHelpText('after', `\n${ADDRESSES_HELP}`),
  defineCommand({
    name: 'detach',
    description: 'stop observing an attached cluster; its history is retained',
    intent: 'saves',
    options: hostOptions,
    run: detach,
  })
    .argument('<cluster>')
    .option(
      '--delete-history',
      "delete the cluster's history, incidents, alert rules and functions too; also works on a detached cluster",
    ),
  defineCommand({
    name: 'forget',
    description: 'forget a member that the engine no longer lists',
    intent: 'saves',
    options: hostOptions,
    run: forgetMember,
  }).arguments('<cluster> <member>'),
]

export function clusterCommand(options: ClusterCommandOptions): Command {
  const cluster = new Command('cluster').description('attach clusters, or create and manage them, locally or over SSH')
  const { environment } = options
  const subcommands = [
    upCommand(options),
    ...lifeCycleCommands(),
    ...attachCommands(environment),
    setupCommand(environment),
    listCommand(),
    placeCommand(),
    backupsCommand(),
    faultCommand(),
    optionsCommand(),
    shardsCommand(),
    ...attachedSettingCommands(environment),
    ...operationSettingsCommands(environment),
    ...memberCommands(),
  ]
  for (const [group, names] of Object.entries(SUBCOMMANDS))
    for (const name of names)
      cluster.addCommand(
        present(
          subcommands.find((each) => each.name() === name),
          'every listed subcommand exists',
        ).helpGroup(group),
      )
  return cluster.addHelpText(
    'after',
    `
Examples:
  $ quorate cluster up demo --nodes 5
  $ quorate cluster up generals --protocol pbft
  $ quorate cluster up hasty --protocol pbft --tentative
  $ quorate cluster up line --protocol chain --witnesses 2
  $ quorate cluster up carts --protocol quorum --read 2 --write 2 --conflicts siblings
  $ quorate cluster up shop --nodes 5 --shards 4
  $ quorate cluster shards shop add
  $ quorate cluster lie generals n1 equivocate
  $ quorate cluster up fast --reads lease --forwarding --snapshot-after 5000
  $ quorate cluster options fast --set snapshot-after=20000
  $ quorate cluster options fast --set prefer=n2,n1
  $ quorate cluster member add demo --witness
  $ quorate cluster list
  $ quorate cluster fault kill demo n1
  $ quorate cluster up west --hosts db1,db2,db3 --port 7400
  $ quorate cluster adopt db1
  $ quorate cluster setup db1 --operations --canary
  $ quorate cluster attach ${EXAMPLE_ADDRESS} orders
  $ quorate cluster canary orders on --user canary --password-file canary.txt
  $ quorate cluster depends shop --on orders
  $ quorate cluster detach orders
  $ quorate observe demo
  $ quorate cluster stop demo
  $ quorate cluster remove demo --yes

Specify a cluster's name or id as the first argument, or with --cluster NAME. [cluster] is optional if only one is managed.
${EXIT_CODES_HELP}`,
  )
}
