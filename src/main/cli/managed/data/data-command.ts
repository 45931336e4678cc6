/** `quorate data …`: the commands and their help. */
import { Command, Option } from 'commander'
import { nameKey, type Result } from '#core/base'
import { LEVELS } from '#managed/core/machine'
import { parseSaga, parseTransaction } from '#managed/core/shards'
import { clusterOption, dataOption, jsonOption } from '../../flags'
import { failed, type Outcome, type Finish } from '../../outcome'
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
  'replace exactly the siblings that the get with this context showed',
] as const

/** The dependencies that all data commands share. */
interface DataCommandDependencies {
  readonly defaultDirectory: string
  readonly environment: NodeJS.ProcessEnv
  readonly writeError: (text: string) => void
  readonly finish: Finish
}

/** Runs a data command. Fails on the first invalid argument in `checked`, before anything is sent. */
async function runDataCommand(
  command: string,
  options: DataOptions & ConsistencyOptions,
  work: (connection: DataConnection) => Promise<DataResult>,
  ...checked: readonly Result<unknown>[]
): Promise<Outcome> {
  const timeout = parseSeconds(options.timeout, TIMEOUT_SECONDS_MAX)
  for (const each of [timeout, ...checked]) if (!each.ok) return failed(each.error)
  return withDataConnection(options, timeout.ok ? timeout.value : 0, async (connection) => {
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
  options: DataOptions,
  name: Result<string>,
  text: string,
  work: (connection: DataConnection, value: Uint8Array) => Promise<DataResult>,
): Promise<Outcome> {
  if (!name.ok) return failed(name.error)
  const value = await readValue(text, standardInput)
  return value.ok
    ? runDataCommand(command, options, (connection) => work(connection, value.value))
    : failed(value.error)
}

const withDataOptions = (command: Command, { defaultDirectory }: DataCommandDependencies): Command =>
  command
    .addOption(clusterOption())
    .option('--timeout <time>', 'response timeout of the members: 500ms, or seconds', TIMEOUT_SECONDS)
    .addOption(dataOption(defaultDirectory))

type AddSubcommand = (name: string, description: string) => Command

function keyValueCommands(subcommand: AddSubcommand, { finish }: DataCommandDependencies): void {
  subcommand('get', 'read a key')
    .argument('<key>')
    .action(async (key: string, options: DataOptions) => {
      finish(await runDataCommand('get', options, (connection) => get(connection, key), parseName(key, 'key')))
    })
  subcommand('put', 'write a key')
    .argument('<key>')
    .argument('<value>', VALUE_HELP)
    .option(...CONTEXT_OPTION)
    .action(async (key: string, text: string, options: DataOptions & { context?: string }) => {
      finish(
        await withValue('put', options, parseName(key, 'key'), text, (connection, value) =>
          put(connection, key, value, options.context),
        ),
      )
    })
  subcommand('append', 'append to the value of a key')
    .argument('<key>')
    .argument('<value>', VALUE_HELP)
    .action(async (key: string, text: string, options: DataOptions) => {
      finish(
        await withValue('append', options, parseName(key, 'key'), text, (connection, value) =>
          append(connection, key, value),
        ),
      )
    })
  subcommand('cas', 'compare and swap: write a key if it has the expected value')
    .usage('[options] <key> <expected> <value>\n       quorate data cas [options] --absent <key> <value>')
    .argument('<key>')
    .argument('<expected>', 'the current value; omitted with --absent')
    .argument('[value]', VALUE_HELP)
    .option('--absent', 'write only if the key does not exist')
    .action(
      async (key: string, first: string, second: string | undefined, options: DataOptions & { absent?: boolean }) => {
        const expected = options.absent === true ? null : first
        const text = options.absent === true ? first : second
        if (text === undefined || (options.absent === true && second !== undefined)) {
          finish(
            failed({
              code: 'usage',
              message: text === undefined ? 'The new value is missing.' : 'With --absent there is no expected value.',
              hint: 'Give KEY EXPECTED VALUE, or --absent KEY VALUE.',
            }),
          )
          return
        }
        finish(
          await withValue('cas', options, parseName(key, 'key'), text, (connection, value) =>
            compareAndSwap(connection, key, expected, value),
          ),
        )
      },
    )
  subcommand('delete', 'delete a key')
    .argument('<key>')
    .option(...CONTEXT_OPTION)
    .action(async (key: string, options: DataOptions & { context?: string }) => {
      finish(
        await runDataCommand(
          'delete',
          options,
          (connection) => remove(connection, key, options.context),
          parseName(key, 'key'),
        ),
      )
    })
  subcommand('scan', 'list keys and values in key order')
    .argument('[from]', 'the first key', '')
    .option('--prefix <prefix>', 'only keys with this prefix', '')
    .option('--limit <count>', 'maximum number of keys', SCAN_LIMIT_DEFAULT)
    .action(async (from: string, options: DataOptions & { prefix: string; limit: string }) => {
      const limit = parseInteger(options.limit, 1, SCAN_LIMIT_MAX, 'number of keys')
      finish(
        await runDataCommand(
          'scan',
          options,
          (connection) => scan(connection, from, options.prefix, limit.ok ? limit.value : 0),
          limit,
        ),
      )
    })
}

function dataStructureCommands(subcommand: AddSubcommand, { finish }: DataCommandDependencies): void {
  subcommand('enqueue', 'add a value to a queue')
    .argument('<queue>')
    .argument('<value>', VALUE_HELP)
    .action(async (queue: string, text: string, options: DataOptions) => {
      finish(
        await withValue('enqueue', options, parseName(queue, 'queue'), text, (connection, value) =>
          enqueue(connection, queue, value),
        ),
      )
    })
  subcommand('dequeue', 'remove and print the oldest value of a queue')
    .argument('<queue>')
    .action(async (queue: string, options: DataOptions) => {
      finish(
        await runDataCommand('dequeue', options, (connection) => dequeue(connection, queue), parseName(queue, 'queue')),
      )
    })
  subcommand('add', 'add to a counter, and print the sum')
    .argument('<counter>')
    .argument('[number]', 'below 0 to subtract', '1')
    .action(async (counter: string, text: string, options: DataOptions) => {
      const delta = parseDelta(text)
      finish(
        await runDataCommand(
          'add',
          options,
          (connection) => add(connection, counter, delta.ok ? delta.value : 0),
          parseName(counter, 'counter'),
          delta,
        ),
      )
    })
  subcommand('count', 'read a counter')
    .argument('<counter>')
    .action(async (counter: string, options: DataOptions) => {
      finish(
        await runDataCommand(
          'count',
          options,
          (connection) => count(connection, counter),
          parseName(counter, 'counter'),
        ),
      )
    })
  for (const [name, description, change] of [
    ['set-add', 'add an element to a set', setAdd],
    ['set-remove', 'remove an element from a set', setRemove],
  ] as const) {
    subcommand(name, description)
      .argument('<set>')
      .argument('<element>', VALUE_HELP)
      .action(async (set: string, text: string, options: DataOptions) => {
        finish(
          await withValue(name, options, parseName(set, 'set'), text, (connection, value) =>
            change(connection, set, value),
          ),
        )
      })
  }
  subcommand('elements', 'list the elements of a set, one per line')
    .argument('<set>')
    .action(async (set: string, options: DataOptions) => {
      finish(
        await runDataCommand('elements', options, (connection) => elements(connection, set), parseName(set, 'set')),
      )
    })
  subcommand('holder', 'show the holder of a lock')
    .argument('<lock>')
    .action(async (lock: string, options: DataOptions) => {
      finish(await runDataCommand('holder', options, (connection) => holder(connection, lock), parseName(lock, 'lock')))
    })
}

const FILE_HELP = 'JSON; - for standard input'

function transactionCommands(data: Command, dependencies: DataCommandDependencies): void {
  const { finish, writeError } = dependencies
  const subcommand: AddSubcommand = (name, description) =>
    withDataOptions(data.command(name).description(description), dependencies).addOption(jsonOption())
  const SESSION_OPTION = [
    '--session <name>',
    'later reads of this session at read-your-writes show what it wrote',
  ] as const
  subcommand('transact', 'change several keys atomically')
    .argument('<file>', FILE_HELP)
    .option(...SESSION_OPTION)
    .action(async (file: string, options: DataOptions) => {
      const transaction = await readRequest(file, standardInput, parseTransaction)
      finish(
        transaction.ok
          ? await runDataCommand('transact', options, (connection) => executeTransaction(connection, transaction.value))
          : failed(transaction.error),
      )
    })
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
  subcommand('saga', 'run steps one by one, and undo them in reverse if one fails')
    .argument('<file>', FILE_HELP)
    .option(...SESSION_OPTION)
    .action(async (file: string, options: DataOptions) => {
      const saga = await readRequest(file, standardInput, parseSaga)
      finish(
        saga.ok
          ? await runDataCommand('saga', options, (connection) =>
              executeSaga(connection, saga.value, options.json === true ? null : writeError),
            )
          : failed(saga.error),
      )
    })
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
  subcommand('transactions', 'list in-doubt transactions and unfinished sagas')
    .action(async (options: DataOptions) => {
      const timeout = parseSeconds(options.timeout, TIMEOUT_SECONDS_MAX)
      finish(
        timeout.ok
          ? await withDataConnection(options, timeout.value, (connection) =>
              listPendingTransactions(connection, options.json === true),
            )
          : failed(timeout.error),
      )
    })
    .addHelpText(
      'after',
      `
A transaction in doubt holds its keys until its coordinator's group has a majority again. Then it ends by itself.

Example:
  $ quorate data transactions --cluster shop --json`,
    )
}

function lockCommand(dependencies: DataCommandDependencies): Command {
  const { writeError, environment, finish } = dependencies
  return withDataOptions(
    new Command('lock')
      .description('run a command while holding a lock, and release it afterwards')
      .usage('[options] <lock> -- <command> [arguments...]')
      .argument('<lock>')
      .argument('<command...>', 'the command and its arguments, after --')
      .addOption(
        new Option('--wait <time>', 'how long to wait if another client holds it: 1m, or seconds (default: no wait)'),
      ),
    dependencies,
  )
    .action(async (lock: string, command: readonly string[], options: DataOptions & { wait?: string }) => {
      const [name, timeout] = [parseName(lock, 'lock'), parseSeconds(options.timeout, TIMEOUT_SECONDS_MAX)]
      const wait = parseSeconds(options.wait ?? '0', WAIT_SECONDS_MAX)
      for (const each of [name, timeout, wait])
        if (!each.ok) {
          finish(failed(each.error))
          return
        }
      const waitMs = options.wait !== undefined && wait.ok ? wait.value : null
      finish(
        await withDataConnection(options, timeout.ok ? timeout.value : 0, async (connection) => {
          const possible = checkConsensusSupport(connection, 'lock')
          return possible.ok
            ? lockAndRun(connection, { lock, waitMs, command, writeError, environment })
            : failed(possible.error)
        }),
      )
    })
    .addHelpText(
      'after',
      `
The command finds its fencing token in QUORATE_FENCING_TOKEN: greater than that of every grant before it. Pass it along with whatever the command changes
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
  const dependencies: DataCommandDependencies = { defaultDirectory, environment, writeError, finish }
  const data = new Command('data').description(
    'read and write the data of a managed cluster: keys, queues, counters, sets, locks and transactions',
  )
  const subcommand: AddSubcommand = (name, description) =>
    withDataOptions(data.command(name).description(description), dependencies)
      .addOption(jsonOption())
      .addOption(
        new Option(
          '--consistency <level>',
          'consistency level (default: the strongest that the cluster supports)',
        ).choices(LEVELS),
      )
      .option('--session <name>', 'commands with the same session name share causal and read-your-writes guarantees')
      .option('--member <id>', 'query this member only, for example n3', nameKey)
      .addHelpText('after', DATA_EXIT_CODES_HELP)
  keyValueCommands(subcommand, dependencies)
  dataStructureCommands(subcommand, dependencies)
  transactionCommands(data, dependencies)
  data.addCommand(lockCommand(dependencies))
  data.addCommand(sessionCommand(defaultDirectory, finish))
  return data.addHelpText(
    'after',
    `
A write takes effect at most once. What a read returns depends on --consistency (docs/reference/consistency.md):
  strong            every write that had ended before
  causal            all that the session has written or seen, and what led to it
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
