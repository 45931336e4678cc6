/** `quorate data …`: the commands and their help. */
import { Command, Option } from 'commander'
import { nameKey, type Result } from '#core/base'
import { LEVELS } from '#managed/core/machine'
import { parseSaga, parseTransaction } from '#managed/core/shards'
import type { Context } from '../../context'
import { defineCommand, type Definition } from '../../define-command'
import { clusterOption, jsonOption } from '../../flags'
import { must, failed, type Outcome, type Finish } from '../../outcome'
import { parseInteger } from '../../parse-values'
import { responseOutcome } from './response'
import {
  add,
  append,
  checkConsensusSupport,
  compareAndSwap,
  count,
  dequeue,
  elements,
  enqueue,
  get,
  holder,
  put,
  remove,
  scan,
  setAdd,
  setRemove,
  type DataResult,
} from './operations'
import { withConsistency, type ConsistencyOptions } from './consistency'
import { parseDelta, parseName, parseSeconds, readRequest, readValue } from './input'
import { lockAndRun } from './lock'
import { withDataConnection, type DataOptions, type DataConnection } from './cluster-connection'
import { sessionCommand } from './session-command'
import { executeSaga, executeTransaction } from './transactions'
import { listPendingTransactions } from './list-transactions'
import { standardInput } from '#main/terminal/input'

const TIMEOUT_SECONDS = '10'
const TIMEOUT_SECONDS_MAX = 3_600
const WAIT_SECONDS_MAX = 7 * 24 * 3_600
const SCAN_LIMIT_DEFAULT = '100'
const SCAN_LIMIT_MAX = 100_000

const DATA_EXIT_CODES_HELP = `
Exit codes:
  0  done
  1  rejected: value mismatch, no value, limit reached, lock or key held by another client, or consistency level not reached; nothing was changed
  2  usage error
  3  no member responded in time, or no console is running; nothing was changed
  6  the operation failed; nothing was changed
  8  unknown: the request got no response, so it may have taken effect, or still may
  lock exits with the code of the command (128 plus the number of a fatal signal; 126 or 127 if it cannot be run),
  or with 9 if the lock was lost`

const VALUE_HELP = 'text; - for standard input'
const CONTEXT_OPTION = [
  '--context <context>',
  'replace only the siblings that an earlier get returned with this context',
] as const

/** The dependencies that all data commands share. */
interface DataCommandDependencies {
  readonly environment: NodeJS.ProcessEnv
  readonly writeError: (text: string) => void
}

/** Runs a data command. Fails on the first invalid argument in `checked`, before anything is sent. */
async function runDataCommand(
  command: string,
  context: Context<DataOptions & ConsistencyOptions>,
  work: (connection: DataConnection) => Promise<DataResult>,
  ...checked: readonly Result<unknown>[]
): Promise<Outcome> {
  const options = context.flags
  checked.forEach(must)
  return withDataConnection(context, timeoutOf(context), async (connection) => {
    const possible = checkConsensusSupport(connection, command)
    const result = possible.ok ? await withConsistency(connection, options, work) : possible
    return result.ok
      ? responseOutcome({ command, cluster: connection.cluster }, result.value, options.json === true)
      : failed(result.error)
  })
}

/** Runs a command that writes a value. */
async function withValue(
  command: string,
  context: Context<DataOptions>,
  name: Result<string>,
  text: string,
  work: (connection: DataConnection, value: Uint8Array) => Promise<DataResult>,
): Promise<Outcome> {
  if (!name.ok) return failed(name.error)
  const value = await readValue(text, standardInput)
  return value.ok
    ? runDataCommand(command, context, (connection) => work(connection, value.value))
    : failed(value.error)
}

const timeoutOf = ({ flags }: Context<DataOptions>): number => must(parseSeconds(flags.timeout, TIMEOUT_SECONDS_MAX))

/** Requests go from this process to the members, with keys from the data directory. */
const ON_MEMBERS = {
  remote: false,
  json: false,
  options: () => [
    clusterOption(),
    new Option('--timeout <time>', 'how long to wait for a response: 500ms, or seconds').default(TIMEOUT_SECONDS),
  ],
} as const

type AddSubcommand = <Flags, Arguments extends unknown[]>(definition: Definition<Flags, Arguments>) => Command

const addingTo =
  (data: Command): AddSubcommand =>
  (definition) => {
    const command = defineCommand({ ...ON_MEMBERS, ...definition }).addOption(jsonOption())
    data.addCommand(command)
    return command
  }

function keyValueCommands(subcommand: AddSubcommand): void {
  subcommand({
    name: 'get',
    description: 'read a key',
    run: (context: Context<DataOptions>, key: string) =>
      runDataCommand('get', context, (connection) => get(connection, key), parseName(key, 'key')),
  }).argument('<key>')
  subcommand({
    name: 'put',
    description: 'write a key',
    run: (context: Context<DataOptions & { context?: string }>, key: string, text: string) =>
      withValue('put', context, parseName(key, 'key'), text, (connection, value) =>
        put(connection, key, value, context.flags.context),
      ),
  })
    .argument('<key>')
    .argument('<value>', VALUE_HELP)
    .option(...CONTEXT_OPTION)
  subcommand({
    name: 'append',
    description: 'append to the value of a key',
    run: (context: Context<DataOptions>, key: string, text: string) =>
      withValue('append', context, parseName(key, 'key'), text, (connection, value) => append(connection, key, value)),
  })
    .argument('<key>')
    .argument('<value>', VALUE_HELP)
  subcommand({
    name: 'cas',
    description: 'compare and swap: write a key if it has the expected value',
    run: (
      context: Context<DataOptions & { absent?: boolean }>,
      key: string,
      first: string,
      second: string | undefined,
    ) => {
      const expected = context.flags.absent === true ? null : first
      const text = context.flags.absent === true ? first : second
      if (text === undefined || (context.flags.absent === true && second !== undefined)) {
        return failed({
          code: 'usage',
          message:
            text === undefined ? 'The new value is missing.' : '--absent cannot be combined with an expected value.',
          hint: 'Specify KEY EXPECTED VALUE, or --absent KEY VALUE.',
        })
      }
      return withValue('cas', context, parseName(key, 'key'), text, (connection, value) =>
        compareAndSwap(connection, key, expected, value),
      )
    },
  })
    .usage('[options] <key> <expected> <value>\n       quorate data cas [options] --absent <key> <value>')
    .argument('<key>')
    .argument('<expected>', 'the current value; omitted with --absent')
    .argument('[value]', VALUE_HELP)
    .option('--absent', 'write only if the key does not exist')
  subcommand({
    name: 'delete',
    description: 'delete a key',
    run: (context: Context<DataOptions & { context?: string }>, key: string) =>
      runDataCommand(
        'delete',
        context,
        (connection) => remove(connection, key, context.flags.context),
        parseName(key, 'key'),
      ),
  })
    .argument('<key>')
    .option(...CONTEXT_OPTION)
  subcommand({
    name: 'scan',
    description: 'list keys and values in key order',
    run: (context: Context<DataOptions & { prefix: string; limit: string }>, from: string) => {
      const limit = parseInteger(context.flags.limit, 1, SCAN_LIMIT_MAX, 'number of keys')
      return runDataCommand(
        'scan',
        context,
        (connection) => scan(connection, from, context.flags.prefix, limit.ok ? limit.value : 0),
        limit,
      )
    },
  })
    .argument('[from]', 'the key to start from', '')
    .option('--prefix <prefix>', 'list only keys with this prefix', '')
    .option('--limit <count>', 'maximum number of keys', SCAN_LIMIT_DEFAULT)
}

function dataStructureCommands(subcommand: AddSubcommand): void {
  subcommand({
    name: 'enqueue',
    description: 'add a value to a queue',
    run: (context: Context<DataOptions>, queue: string, text: string) =>
      withValue('enqueue', context, parseName(queue, 'queue'), text, (connection, value) =>
        enqueue(connection, queue, value),
      ),
  })
    .argument('<queue>')
    .argument('<value>', VALUE_HELP)
  subcommand({
    name: 'dequeue',
    description: 'remove and print the oldest value of a queue',
    run: (context: Context<DataOptions>, queue: string) =>
      runDataCommand('dequeue', context, (connection) => dequeue(connection, queue), parseName(queue, 'queue')),
  }).argument('<queue>')
  subcommand({
    name: 'add',
    description: 'add to a counter, and print the sum',
    run: (context: Context<DataOptions>, counter: string, text: string) => {
      const delta = parseDelta(text)
      return runDataCommand(
        'add',
        context,
        (connection) => add(connection, counter, delta.ok ? delta.value : 0),
        parseName(counter, 'counter'),
        delta,
      )
    },
  })
    .argument('<counter>')
    .argument('[number]', 'use a negative number to subtract', '1')
  subcommand({
    name: 'count',
    description: 'read a counter',
    run: (context: Context<DataOptions>, counter: string) =>
      runDataCommand('count', context, (connection) => count(connection, counter), parseName(counter, 'counter')),
  }).argument('<counter>')
  for (const [name, description, change] of [
    ['set-add', 'add an element to a set', setAdd],
    ['set-remove', 'remove an element from a set', setRemove],
  ] as const) {
    subcommand({
      name,
      description,
      run: (context: Context<DataOptions>, set: string, text: string) =>
        withValue(name, context, parseName(set, 'set'), text, (connection, value) => change(connection, set, value)),
    })
      .argument('<set>')
      .argument('<element>', VALUE_HELP)
  }
  subcommand({
    name: 'elements',
    description: 'list the elements of a set, one per line',
    run: (context: Context<DataOptions>, set: string) =>
      runDataCommand('elements', context, (connection) => elements(connection, set), parseName(set, 'set')),
  }).argument('<set>')
  subcommand({
    name: 'holder',
    description: 'show the holder of a lock',
    run: (context: Context<DataOptions>, lock: string) =>
      runDataCommand('holder', context, (connection) => holder(connection, lock), parseName(lock, 'lock')),
  }).argument('<lock>')
}

const FILE_HELP = 'JSON; - for standard input'

function transactionCommands(data: Command, dependencies: DataCommandDependencies): void {
  const { writeError } = dependencies
  const subcommand = addingTo(data)
  const SESSION_OPTION = [
    '--session <name>',
    'record these writes in this session, so that its later read-your-writes reads see them',
  ] as const
  subcommand({
    name: 'transact',
    description: 'change several keys atomically',
    run: async (context: Context<DataOptions>, file: string) => {
      const transaction = await readRequest(file, standardInput, parseTransaction)
      return transaction.ok
        ? await runDataCommand('transact', context, (connection) => executeTransaction(connection, transaction.value))
        : failed(transaction.error)
    },
  })
    .argument('<file>', FILE_HELP)
    .option(...SESSION_OPTION)
    .addHelpText(
      'after',
      `
expect: what keys must hold, null for nothing. read: keys whose values from before the writes are printed. write: put, append, delete, and add for counters.

Example:
  $ cat transfer.json
  {"expect": {"ann": "100", "receipt": null}, "read": ["ben"],
   "write": [{"kind": "put", "key": "ann", "value": "90"}, {"kind": "add", "counter": "sales", "value": 1}]}
  $ quorate data transact transfer.json --cluster shop
${DATA_EXIT_CODES_HELP}`,
    )
  subcommand({
    name: 'saga',
    description: 'run steps one by one, and undo them in reverse if one fails',
    run: async (context: Context<DataOptions>, file: string) => {
      const saga = await readRequest(file, standardInput, parseSaga)
      return saga.ok
        ? await runDataCommand('saga', context, (connection) =>
            executeSaga(connection, saga.value, context.flags.json === true ? null : writeError),
          )
        : failed(saga.error)
    },
  })
    .argument('<file>', FILE_HELP)
    .option(...SESSION_OPTION)
    .addHelpText(
      'after',
      `
do and undo are requests as for transact, each within one slot: keys with the same {tag} share a slot. A step that cannot be undone has "last": true.
Others see each step as soon as it is done. The cluster continues the saga if this command exits first.

Example:
  $ cat trip.json
  {"steps": [{"do": {"expect": {"seat/4": null}, "write": [{"kind": "put", "key": "seat/4", "value": "ann"}]},
              "undo": {"write": [{"kind": "delete", "key": "seat/4"}]}},
             {"do": {"write": [{"kind": "add", "counter": "tickets", "value": 1}]}, "last": true}]}
  $ quorate data saga trip.json --cluster shop

Exit codes:
  0  all steps are done
  1  a step failed, and those before it are undone
  8  the saga has not ended within --timeout, and continues
  2, 3 and 6 as for the other commands of data; nothing was changed`,
    )
  subcommand({
    name: 'transactions',
    description: 'list in-doubt transactions and unfinished sagas',
    run: (context: Context<DataOptions>) =>
      withDataConnection(context, timeoutOf(context), (connection) =>
        listPendingTransactions(connection, context.flags.json === true),
      ),
  }).addHelpText(
    'after',
    `
A transaction in doubt keeps its keys locked until its coordinator's group has a majority again. Then it resolves automatically.

Example:
  $ quorate data transactions --cluster shop --json`,
  )
}

function lockCommand(dependencies: DataCommandDependencies): Command {
  const { writeError, environment } = dependencies
  return defineCommand({
    name: 'lock',
    description: 'run a command while holding a lock, and release it afterwards',
    ...ON_MEMBERS,
    options: () => [
      new Option(
        '--wait <time>',
        'how long to wait if another client holds the lock: 1m, or seconds (default: no wait)',
      ),
      ...ON_MEMBERS.options(),
    ],
    run: (context: Context<DataOptions & { wait?: string }>, lock: string, command: readonly string[]) => {
      must(parseName(lock, 'lock'))
      const waitMs = context.flags.wait === undefined ? null : must(parseSeconds(context.flags.wait, WAIT_SECONDS_MAX))
      return withDataConnection(context, timeoutOf(context), async (connection) => {
        const possible = checkConsensusSupport(connection, 'lock')
        return possible.ok
          ? lockAndRun(connection, { lock, waitMs, command, writeError, environment })
          : failed(possible.error)
      })
    },
  })
    .usage('[options] <lock> -- <command> [arguments...]')
    .argument('<lock>')
    .argument('<command...>', 'the command and its arguments, after --')

    .addHelpText(
      'after',
      `
The command receives its fencing token in QUORATE_FENCING_TOKEN: greater than that of every earlier grant. Pass it along with whatever the command changes
elsewhere, so that late writes of an earlier holder can be rejected. A holder that dies loses the lock within a minute. One that is partitioned
is notified, and its command gets SIGTERM. SIGINT, SIGTERM and SIGHUP are passed on to the command; the lock is released when it exits.

Examples:
  $ quorate data lock nightly -- ./backup.sh
  $ quorate data lock deploy --wait 60 -- sh -c 'echo "as number $QUORATE_FENCING_TOKEN"'
${DATA_EXIT_CODES_HELP}`,
    )
}

export function dataCommand(
  defaultDirectory: string,
  environment: NodeJS.ProcessEnv,
  writeError: (text: string) => void,
  finish: Finish,
): Command {
  const dependencies: DataCommandDependencies = { environment, writeError }
  const data = new Command('data').description(
    'read and write the data of a managed cluster: keys, queues, counters, sets, locks and transactions',
  )
  const subcommand: AddSubcommand = (definition) =>
    addingTo(data)(definition)
      .addOption(
        new Option(
          '--consistency <level>',
          'consistency level (default: the strongest that the cluster supports)',
        ).choices(LEVELS),
      )
      .option('--session <name>', 'commands with the same session name share causal and read-your-writes guarantees')
      .option('--member <id>', 'query this member only, for example n3', nameKey)
      .addHelpText('after', DATA_EXIT_CODES_HELP)
  keyValueCommands(subcommand)
  dataStructureCommands(subcommand)
  transactionCommands(data, dependencies)
  data.addCommand(lockCommand(dependencies))
  data.addCommand(sessionCommand(defaultDirectory, finish))
  return data.addHelpText(
    'after',
    `
A write takes effect at most once. What a read returns depends on --consistency (docs/reference/consistency.md):
  strong            every write that completed before the read
  causal            everything that the session has written or seen, and its causal dependencies
  read-your-writes  the writes of the session
  eventual          what the member has now; --json shows how stale that may be
In a cluster that keeps siblings, a put without --context adds a sibling.
In a sharded cluster every command finds the group of its key, and causal is served as strong.

Examples:
  $ quorate data put greeting hello
  $ quorate data put cart milk --session ann && quorate data get cart --session ann --consistency causal --member n3
  $ quorate data set-add tags blue && quorate data elements tags
  $ quorate data put config - < config.json
  $ quorate data cas greeting hello 'good morning'
  $ quorate data cas --absent leader me
  $ quorate data scan --prefix user/ --limit 20 --json
  $ quorate data enqueue jobs resize-17 && quorate data dequeue jobs
  $ quorate data add visits 5 --cluster demo
  $ quorate data lock nightly --wait 60 -- ./backup.sh
  $ quorate data holder nightly
  $ quorate data transact transfer.json
${DATA_EXIT_CODES_HELP}`,
  )
}
