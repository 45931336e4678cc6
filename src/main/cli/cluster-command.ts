/** `quorate cluster`: makes clusters, and tells how they live and end. */
import { Command, InvalidArgumentError, Option } from 'commander'
import { PORT_MAX, PORT_MIN } from '../../contract/fields'
import {
  checkShards,
  COMMIT_PROTOCOLS,
  SHARD_NODES_MAX,
  SHARD_NODES_MIN,
  SHARDS_MAX,
  THREE_PHASE_WARNING,
} from '../../contract/shards'
import type { ProtocolDescription, ProtocolName } from '../../core/machine'
import { checkShape, OPTION_NAMES, PROTOCOL_NAMES, PROTOCOLS } from '../../core/protocols'
import { attachAddress, forget } from './attached'
import { attachedSettingCommands } from './attached-settings'
import { detach } from './detach'
import { EXIT_CODES_HELP } from './exit-codes'
import { dataOption, faultCommand, type Finish } from './fault-command'
import { memberCommands } from './member-command'
import { optionsCommand } from './options-command'
import { failed, inForm, type Outcome } from './outcome'
import { flagOf, parseProtocolOptions, type GivenProtocolOptions } from './protocol-options'
import { parseInteger } from './quantities'
import { attach, remove, start, status, stop, upgrade, type UpRequest } from './sandbox'
import { shardsCommand } from './shards/command'
import { hostOf, sshOptions, withCommonOptions, type CommonOptions } from './ssh-options'
import { ADDRESSES_HELP, EXAMPLE_ADDRESS, readTarget, withTargetOptions, type GivenTargetOptions } from './target'

const NODE_COUNTS = [...new Set(PROTOCOL_NAMES.flatMap((name) => PROTOCOLS[name].sizes))].sort(
  (left, right) => left - right,
)
const LOCAL_CLUSTER = 'Local cluster'

export interface ClusterCommandOptions {
  readonly dataDirectory: string
  readonly environment: NodeJS.ProcessEnv
  readonly up: (request: UpRequest) => Promise<Outcome>
}

interface Given extends CommonOptions {
  readonly data: string
}

interface GivenForNew extends Given, GivenProtocolOptions {
  readonly protocol: ProtocolName
  readonly nodes?: string
  readonly witnesses?: string
  readonly shards?: string
  readonly commit?: (typeof COMMIT_PROTOCOLS)[number]
  readonly name?: string
  readonly hosts?: string
  readonly port?: string
}

const SHARDED_COUNTS = `with --shards, ${SHARD_NODES_MIN} to ${SHARD_NODES_MAX}`

function nodeCount(text: string): string {
  if (NODE_COUNTS.includes(countIn(text)) || (countIn(text) >= SHARD_NODES_MIN && countIn(text) <= SHARD_NODES_MAX))
    return text
  throw new InvalidArgumentError(`Allowed choices are ${NODE_COUNTS.join(', ')}; ${SHARDED_COUNTS}.`)
}

function upCommand(options: ClusterCommandOptions, finish: Finish): Command {
  const command = new Command('up')
    .alias('create')
    .description(
      'make a cluster, or start the one of that name; for a local cluster a console runs here until Ctrl-C, unless one runs already',
    )
    .argument('[name]', `name of the cluster (default: "${LOCAL_CLUSTER}")`)
    .addOption(new Option('--protocol <protocol>', 'how the nodes replicate').choices(PROTOCOL_NAMES).default('raft'))
    .option(
      '--hosts <list>',
      'run it on these hosts of your SSH configuration, where it needs no console; db2=10.0.0.5 names the address that hosts use among themselves',
    )
    .option(
      '--port <port>',
      'the port of the member on each host, also of later members; further members on a host get the following ports (default: any free ports)',
    )
    .addOption(
      new Option('--nodes <count>', `how many nodes hold the data (default: 3; 4 for pbft; ${SHARDED_COUNTS})`)
        .choices(NODE_COUNTS.map(String))
        .argParser(nodeCount),
    )
    .option(
      '--shards <count>',
      `spread the keys over this many Raft groups, 1 to ${SHARDS_MAX}; more can be added later (default: one group for good)`,
    )
    .addOption(
      new Option(
        '--commit <protocol>',
        'with --shards: how transactions commit; three-phase is for local clusters (default: two-phase)',
      ).choices(COMMIT_PROTOCOLS),
    )
    .option('--witnesses <count>', 'primary-backup, chain: further members that only vote on who belongs (default: 0)')
    .option('--name <name>', 'the same, by an option')
  for (const name of OPTION_NAMES) command.addOption(flagOf(name))
  return withCommonOptions(command)
    .addOption(dataOption(options.dataDirectory))
    .action(async (named: string | undefined, given: GivenForNew) => {
      const made = inForm(await create(named, given, options), given.json)
      finish(
        given.json === true && given.commit === 'three-phase' && made.stderr === undefined
          ? { ...made, stderr: `Warning: ${THREE_PHASE_WARNING}\n` }
          : made,
      )
    })
}

const countIn = (text: string): number => (/^\d+$/.test(text) ? Number(text) : Number.NaN)

/** One member for each host. Witnesses get hosts of their own if at least the usual number of nodes is left. */
function nodesOn(hosts: number | undefined, witnesses: number, sizes: ProtocolDescription['sizes']): number {
  if (hosts === undefined) return sizes[1]
  return hosts - witnesses >= sizes[1] ? hosts - witnesses : hosts
}

async function create(named: string | undefined, given: GivenForNew, options: ClusterCommandOptions): Promise<Outcome> {
  const { protocol, commit } = given
  if (named !== undefined && given.name !== undefined && named !== given.name)
    return failed({
      code: 'usage',
      message: `The cluster is named twice: ${named} and ${given.name}.`,
      hint: 'Name it once.',
    })
  const { title, sizes } = PROTOCOLS[protocol]
  const hosts = given.hosts?.split(',').map((each) => hostOf(each.trim()))
  const witnesses = countIn(given.witnesses ?? '0')
  const nodes = given.nodes === undefined ? nodesOn(hosts?.length, witnesses, sizes) : countIn(given.nodes)
  const shards = given.shards === undefined ? undefined : countIn(given.shards)
  const sharded = checkShards({ protocol, nodes, shards, commit, isOnHosts: hosts !== undefined })
  if (!sharded.ok) return failed({ ...sharded.error, code: 'usage' })
  if (shards === undefined && !sizes.includes(nodes)) {
    return failed({
      code: 'usage',
      message: `A ${title} cluster cannot have ${String(nodes)} nodes.`,
      hint: `Give --nodes one of ${sizes.join(', ')}.${hosts === undefined ? '' : ' Hosts may run several of them.'}`,
    })
  }
  const port = given.port === undefined ? null : parseInteger(given.port, PORT_MIN, PORT_MAX, 'port for a member')
  if (port?.ok === false) return failed(port.error)
  const possible = checkShape({ protocol, nodes, witnesses })
  if (!possible.ok) return failed({ ...possible.error, code: 'usage' })
  const runWith = parseProtocolOptions(protocol, given, nodes)
  return runWith.ok
    ? options.up({
        dataDirectory: given.data,
        name: named ?? given.name ?? LOCAL_CLUSTER,
        nodes,
        protocol,
        ...(given.nodes !== undefined && { mustHave: nodes + witnesses }),
        ...(witnesses > 0 && { witnesses }),
        ...(runWith.value !== null && { options: runWith.value }),
        ...(shards !== undefined && { shards }),
        ...(commit && { commit }),
        ...(hosts && { hosts }),
        ...(port && { port: port.value }),
        ...sshOptions(given),
        nodeFile: given.nodeFile,
      })
    : failed(runWith.error)
}

export function clusterCommand(options: ClusterCommandOptions, finish: Finish): Command {
  const cluster = new Command('cluster')
    .alias('sandbox')
    .description('clusters of real processes, on this machine or on hosts over SSH')
  /** They take the same options, and print the same JSON. */
  const add = <Asked extends Given>(
    usage: string,
    description: string,
    run: (asked: Asked, name: string | undefined, ...others: readonly (string | undefined)[]) => Promise<Outcome>,
  ): Command =>
    withCommonOptions(cluster.command(usage).description(description))
      .addOption(dataOption(options.dataDirectory))
      .action(async (...given: readonly unknown[]) => {
        const [asked, names] = [given.at(-2) as Asked, given.slice(0, -2) as (string | undefined)[]]
        finish(inForm(await run(asked, names[0], ...names.slice(1)), asked.json))
      })
  cluster.addCommand(upCommand(options, finish))
  add(
    'stop [name]',
    'stop all members of a cluster',
    ({ delete: isRemoved, ...given }: Given & { delete?: boolean }, name) =>
      (isRemoved === true ? remove : stop)(given.data, name, given),
  )
    .alias('down')
    .option('--delete', 'remove its folders and its history too')
  add(
    'start [name]',
    'start a cluster that was stopped; the console has to run, unless the cluster is on other hosts',
    (given, name) => start(given.data, name, given),
  )
  add(
    'upgrade [name]',
    'bring members on other hosts to the version of this console: one at a time, the leader last',
    (given, name) => upgrade(given.data, name, given),
  )
  add(
    'remove <name>',
    'stop a cluster and remove everything of it, on every host',
    (given: Given & { yes?: boolean }, name) =>
      given.yes === true
        ? remove(given.data, name, given)
        : Promise.resolve(
            failed({
              code: 'usage',
              message: `Everything that ${name ?? ''} holds would be lost.`,
              hint: 'Repeat this with --yes if that is meant.',
            }),
          ),
  ).option('--yes', 'its data is lost: say that this is meant')
  withTargetOptions(
    add(
      'attach <target> [name]',
      'with an address: let the running console observe a cluster that others run; with a host: take up a cluster that another console made and that has a member there, also if that console is lost',
      async (given: Given & GivenTargetOptions, text = '', name) => {
        const { sshConfig: _ofHost, ...ofAddress } = given
        const read = await readTarget(text, text.includes('://') ? given : ofAddress, options.environment)
        if (!read.ok) return failed(read.error)
        return read.value.kind === 'address'
          ? attachAddress(given.data, read.value, name, given)
          : attach(
              given.data,
              { host: text, ...(name !== undefined && { name }), ...sshOptions(given) },
              given.nodeFile,
            )
      },
    ),
  ).addHelpText('after', `\n${ADDRESSES_HELP}`)
  add(
    'detach <name>',
    'no longer observe a cluster that was attached by its address; its history is kept',
    (given: Given & { deleteHistory?: boolean }, name = '') => detach(given.data, name, given.deleteHistory === true),
  ).option(
    '--delete-history',
    'delete its history, incidents and alert rules too; also of a cluster that is detached already',
  )
  add(
    'forget <name> <member>',
    'take a member off the list that its engine has forgotten',
    (given, name = '', member = '') => forget(given.data, name, member),
  )
  add('status [name]', 'nodes, processes and faults in force', (given, name) => status(given.data, name, given))
  for (const command of attachedSettingCommands(options.dataDirectory, options.environment, finish))
    cluster.addCommand(command)
  cluster.addCommand(faultCommand(options.dataDirectory, finish))
  cluster.addCommand(optionsCommand(options.dataDirectory, finish))
  cluster.addCommand(shardsCommand(options.dataDirectory, finish))
  for (const command of memberCommands(options.dataDirectory, finish)) cluster.addCommand(command)
  return cluster.addHelpText(
    'after',
    `
Examples:
  $ quorate cluster up demo --nodes 5
  $ quorate cluster create generals --protocol pbft
  $ quorate cluster create hasty --protocol pbft --tentative
  $ quorate cluster create line --protocol chain --witnesses 2
  $ quorate cluster create carts --protocol quorum --read 2 --write 2 --conflicts siblings
  $ quorate cluster create shop --nodes 5 --shards 4
  $ quorate cluster shards shop add
  $ quorate cluster lie generals n1 equivocate
  $ quorate cluster create fast --reads lease --forwarding --snapshot-after 5000
  $ quorate cluster options fast --set snapshot-after=20000
  $ quorate cluster options fast --set prefer=n2,n1
  $ quorate cluster member add --witness --cluster demo
  $ quorate cluster status
  $ quorate cluster fault kill n1
  $ quorate cluster create west --hosts db1,db2,db3 --port 7400
  $ quorate cluster attach db1
  $ quorate cluster attach ${EXAMPLE_ADDRESS} orders
  $ quorate cluster canary orders on --user canary --password-file canary.txt
  $ quorate cluster depends shop --on orders
  $ quorate cluster detach orders
  $ quorate observe demo
  $ quorate cluster stop demo
  $ quorate cluster remove demo --yes

Where a command takes [name], it is the name or id of a cluster, and is needed where there are several.
${EXIT_CODES_HELP}`,
  )
}
