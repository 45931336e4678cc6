/** `quorate data …`: the commands and their help. */
import { Command, Option } from 'commander'
import type { Result } from '../../../core/base'
import { LEVELS } from '../../../core/machine'
import { parseSaga, parseTransaction } from '../../../core/shards'
import { clusterOption, dataOption, type Finish } from '../fault-command'
import { failed, inForm, type Outcome } from '../outcome'
import { parseInteger } from '../quantities'
import { answered } from './answer'
import {
  add,
  append,
  checkAgreement,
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
  type CarriedOut,
} from './carry-out'
import { consistently, type ConsistencyOptions } from './consistency'
import { parseDelta, parseName, parseSeconds, readRequest, readValue } from './input'
import { lockAndRun } from './lock'
import { reach, type DataOptions, type Reached } from './reach'
import { sessionCommand } from './session-command'
import { sagaAnswer, transactionAnswer } from './transactions'
import { unfinished } from './unfinished'

const TIMEOUT_SECONDS = '10'
const TIMEOUT_SECONDS_MAX = 3_600
const WAIT_SECONDS_MAX = 7 * 24 * 3_600
const PAIRS = '100'
const PAIRS_MAX = 100_000

const DATA_EXIT_CODES_HELP = `
Exit codes:
  0  done
  1  refused: another value, no value, a limit reached, a lock that another client holds, a key that a transaction holds, or not yet at the level asked for; nothing was changed
  2  wrong usage
  3  nobody answered in time (no member, or no running console); nothing was changed
  6  it could not be carried out; nothing was changed
  8  not known: it was sent and nobody answered, so it may have taken effect, or still may
  lock ends with the code of the command (128 and the number of the signal that ended it; 126 or 127 where it cannot be run),
  and with 9 where the lock was lost meanwhile`

const VALUE = 'text; - for standard input'
const CONTEXT = ['--context <context>', 'replace exactly the siblings that the get with this context showed'] as const

/** What every command is given, and how it ends. */
interface Host {
  readonly fallback: string
  readonly environment: NodeJS.ProcessEnv
  readonly say: (text: string) => void
  readonly finish: Finish
}

/** With the first of the arguments that is wrong there is nothing to carry out. */
async function carriedOut(
  command: string,
  options: DataOptions & ConsistencyOptions,
  work: (reached: Reached) => Promise<CarriedOut>,
  ...checked: readonly Result<unknown>[]
): Promise<Outcome> {
  const timeout = parseSeconds(options.timeout, TIMEOUT_SECONDS_MAX)
  for (const each of [timeout, ...checked]) if (!each.ok) return inForm(failed(each.error), options.json)
  const outcome = await reach(options, timeout.ok ? timeout.value : 0, async (reached) => {
    const possible = checkAgreement(reached, command)
    const result = possible.ok ? await consistently(reached, options, work) : possible
    return result.ok
      ? answered({ command, cluster: reached.cluster }, result.value, options.json === true)
      : failed(result.error)
  })
  return inForm(outcome, options.json)
}

/** Commands that put a value somewhere. */
async function withValue(
  command: string,
  options: DataOptions,
  name: Result<string>,
  text: string,
  work: (reached: Reached, value: Uint8Array) => Promise<CarriedOut>,
): Promise<Outcome> {
  if (!name.ok) return inForm(failed(name.error), options.json)
  const value = await readValue(text, () => process.stdin)
  return value.ok
    ? carriedOut(command, options, (reached) => work(reached, value.value))
    : inForm(failed(value.error), options.json)
}

const shared = (command: Command, { fallback }: Host): Command =>
  command
    .addOption(clusterOption())
    .option('--timeout <seconds>', 'how long the members may take to answer', TIMEOUT_SECONDS)
    .addOption(dataOption(fallback))

type Sub = (name: string, description: string) => Command

function pairCommands(sub: Sub, { finish }: Host): void {
  sub('get', 'what a key holds')
    .argument('<key>')
    .action(async (key: string, options: DataOptions) => {
      finish(await carriedOut('get', options, (reached) => get(reached, key), parseName(key, 'key')))
    })
  sub('put', 'make a key hold a value')
    .argument('<key>')
    .argument('<value>', VALUE)
    .option(...CONTEXT)
    .action(async (key: string, text: string, options: DataOptions & { context?: string }) => {
      finish(
        await withValue('put', options, parseName(key, 'key'), text, (reached, value) =>
          put(reached, key, value, options.context),
        ),
      )
    })
  sub('append', 'put a value behind what a key holds')
    .argument('<key>')
    .argument('<value>', VALUE)
    .action(async (key: string, text: string, options: DataOptions) => {
      finish(
        await withValue('append', options, parseName(key, 'key'), text, (reached, value) =>
          append(reached, key, value),
        ),
      )
    })
  sub('cas', 'compare and swap: make a key hold a value if it holds the expected one')
    .usage('[options] <key> <expected> <value>\n       quorate data cas [options] --absent <key> <value>')
    .argument('<key>')
    .argument('<expected>', 'what it has to hold; left out with --absent')
    .argument('[value]', VALUE)
    .option('--absent', 'if it holds nothing')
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
          await withValue('cas', options, parseName(key, 'key'), text, (reached, value) =>
            compareAndSwap(reached, key, expected, value),
          ),
        )
      },
    )
  sub('delete', 'make a key hold nothing')
    .argument('<key>')
    .option(...CONTEXT)
    .action(async (key: string, options: DataOptions & { context?: string }) => {
      finish(
        await carriedOut('delete', options, (reached) => remove(reached, key, options.context), parseName(key, 'key')),
      )
    })
  sub('scan', 'keys and what they hold, in the order of the keys')
    .argument('[from]', 'the first key', '')
    .option('--prefix <prefix>', 'keys that begin with it', '')
    .option('--limit <count>', 'how many at most', PAIRS)
    .action(async (from: string, options: DataOptions & { prefix: string; limit: string }) => {
      const limit = parseInteger(options.limit, 1, PAIRS_MAX, 'number of keys')
      finish(
        await carriedOut(
          'scan',
          options,
          (reached) => scan(reached, from, options.prefix, limit.ok ? limit.value : 0),
          limit,
        ),
      )
    })
}

function otherCommands(sub: Sub, { finish }: Host): void {
  sub('enqueue', 'put a value into a queue')
    .argument('<queue>')
    .argument('<value>', VALUE)
    .action(async (queue: string, text: string, options: DataOptions) => {
      finish(
        await withValue('enqueue', options, parseName(queue, 'queue'), text, (reached, value) =>
          enqueue(reached, queue, value),
        ),
      )
    })
  sub('dequeue', 'take the oldest value out of a queue')
    .argument('<queue>')
    .action(async (queue: string, options: DataOptions) => {
      finish(await carriedOut('dequeue', options, (reached) => dequeue(reached, queue), parseName(queue, 'queue')))
    })
  sub('add', 'add to a counter, and tell the sum')
    .argument('<counter>')
    .argument('[number]', 'below 0 to subtract', '1')
    .action(async (counter: string, text: string, options: DataOptions) => {
      const delta = parseDelta(text)
      finish(
        await carriedOut(
          'add',
          options,
          (reached) => add(reached, counter, delta.ok ? delta.value : 0),
          parseName(counter, 'counter'),
          delta,
        ),
      )
    })
  sub('count', 'where a counter stands')
    .argument('<counter>')
    .action(async (counter: string, options: DataOptions) => {
      finish(await carriedOut('count', options, (reached) => count(reached, counter), parseName(counter, 'counter')))
    })
  for (const [name, description, change] of [
    ['set-add', 'add an element to a set', setAdd],
    ['set-remove', 'take an element out of a set', setRemove],
  ] as const) {
    sub(name, description)
      .argument('<set>')
      .argument('<element>', VALUE)
      .action(async (set: string, text: string, options: DataOptions) => {
        finish(
          await withValue(name, options, parseName(set, 'set'), text, (reached, value) => change(reached, set, value)),
        )
      })
  }
  sub('elements', 'what a set holds, one element a line')
    .argument('<set>')
    .action(async (set: string, options: DataOptions) => {
      finish(await carriedOut('elements', options, (reached) => elements(reached, set), parseName(set, 'set')))
    })
  sub('holder', 'who holds a lock')
    .argument('<lock>')
    .action(async (lock: string, options: DataOptions) => {
      finish(await carriedOut('holder', options, (reached) => holder(reached, lock), parseName(lock, 'lock')))
    })
}

const FILE = 'JSON; - for standard input'

function transactionCommands(data: Command, host: Host): void {
  const { finish, say } = host
  const sub: Sub = (name, description) =>
    shared(data.command(name).description(description), host).option(
      '--json',
      'print JSON as described in docs/json.md',
    )
  const SESSION = ['--session <name>', 'later reads of this session at read-your-writes show what it wrote'] as const
  sub('transact', 'change several keys together, or not at all')
    .argument('<file>', FILE)
    .option(...SESSION)
    .action(async (file: string, options: DataOptions) => {
      const transaction = await readRequest(file, () => process.stdin, parseTransaction)
      finish(
        transaction.ok
          ? await carriedOut('transact', options, (reached) => transactionAnswer(reached, transaction.value))
          : inForm(failed(transaction.error), options.json),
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
  sub('saga', 'run steps one by one, and undo them in reverse if one fails')
    .argument('<file>', FILE)
    .option(...SESSION)
    .action(async (file: string, options: DataOptions) => {
      const saga = await readRequest(file, () => process.stdin, parseSaga)
      finish(
        saga.ok
          ? await carriedOut('saga', options, (reached) =>
              sagaAnswer(reached, saga.value, options.json === true ? null : say),
            )
          : inForm(failed(saga.error), options.json),
      )
    })
    .addHelpText(
      'after',
      `
do and undo are requests as for transact, each within one slot: keys with the same {tag} share a slot. A step that cannot be undone says "last": true.
Others see each step as soon as it is done. The cluster carries the saga on if this command ends first.

Example:
  $ cat trip.json
  {"steps": [{"do": {"expect": {"seat/4": null}, "write": [{"kind": "put", "key": "seat/4", "value": "ann"}]},
              "undo": {"write": [{"kind": "delete", "key": "seat/4"}]}},
             {"do": {"write": [{"kind": "add", "counter": "tickets", "value": 1}]}, "last": true}]}
  $ quorate data saga trip.json --cluster shop

Exit codes:
  0  all steps are done
  1  a step failed, and those before it are undone
  8  the saga has not ended within --timeout, and goes on
  2, 3 and 6 as for the other commands of data; nothing was changed`,
    )
  sub('transactions', 'the transactions in doubt, and the sagas that have not ended')
    .action(async (options: DataOptions) => {
      const timeout = parseSeconds(options.timeout, TIMEOUT_SECONDS_MAX)
      finish(
        inForm(
          timeout.ok
            ? await reach(options, timeout.value, (reached) => unfinished(reached, options.json === true))
            : failed(timeout.error),
          options.json,
        ),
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

function lockCommand(host: Host): Command {
  const { say, environment, finish } = host
  return shared(
    new Command('lock')
      .description('run a command while holding a lock, and give it back at its end')
      .usage('[options] <lock> -- <command> [arguments...]')
      .argument('<lock>')
      .argument('<command...>', 'what is run, with its arguments, behind --')
      .addOption(new Option('--wait <seconds>', 'wait so long where another client holds it (default: not at all)')),
    host,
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
        await reach(options, timeout.ok ? timeout.value : 0, async (reached) => {
          const possible = checkAgreement(reached, 'lock')
          return possible.ok ? lockAndRun(reached, { lock, waitMs, command, say, environment }) : failed(possible.error)
        }),
      )
    })
    .addHelpText(
      'after',
      `
The command finds its fencing token in QUORATE_FENCING_TOKEN: greater than that of every grant before it. Hand it on with whatever the command changes
elsewhere, so that what comes late from an earlier holder can be turned away. A holder that dies loses the lock within a minute. One that is cut off
is told, and its command gets SIGTERM. SIGINT, SIGTERM and SIGHUP are passed on to the command; the lock is given back when it has ended.

Examples:
  $ quorate data lock nightly -- ./backup.sh
  $ quorate data lock deploy --wait 60 -- sh -c 'echo "as number $QUORATE_FENCING_TOKEN"'
${DATA_EXIT_CODES_HELP}`,
    )
}

export function dataCommand(
  fallback: string,
  environment: NodeJS.ProcessEnv,
  say: (text: string) => void,
  finish: Finish,
): Command {
  const host: Host = { fallback, environment, say, finish }
  const data = new Command('data').description(
    'what a cluster of Quorate holds: keys, queues, counters, sets, locks and transactions',
  )
  const sub: Sub = (name, description) =>
    shared(data.command(name).description(description), host)
      .option('--json', 'print JSON as described in docs/json.md')
      .addOption(
        new Option(
          '--consistency <level>',
          'what the answer must hold (default: strong, or the strongest that the cluster gives)',
        ).choices(LEVELS),
      )
      .option(
        '--session <name>',
        'commands with the same name are one session: causal and read-your-writes speak of it',
      )
      .option('--member <id>', 'ask this member only, for example n3')
      .addHelpText('after', DATA_EXIT_CODES_HELP)
  pairCommands(sub, host)
  otherCommands(sub, host)
  transactionCommands(data, host)
  data.addCommand(lockCommand(host))
  data.addCommand(sessionCommand(fallback, finish))
  return data.addHelpText(
    'after',
    `
A write takes effect at most once. What a read holds depends on --consistency (docs/consistency.md):
  strong            every write that had ended before
  causal            all that the session has written or seen, and what led to it
  read-your-writes  the writes of the session
  eventual          what the member has now; --json says how old that may be
In a cluster that keeps siblings, a put without --context stands beside what the key holds.
In a sharded cluster every command finds the group of its key, and causal is answered as strong.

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
