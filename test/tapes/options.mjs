// The arguments of `npm run replay`.
import { parseArgs } from 'node:util'

const USAGE = `npm run replay -- [NAME...] [OPTION...]

A NAME is a tape such as redis.full-disk, an engine such as redis, a situation such as full-disk, or agreement.
The NAME culprit is every tape that has the modes no-rules and no-rules-late.

  --quick         one tape of each engine
  --common        the commonest faults, as in npm run test:full
  --skip NAME     leave out these tapes
  --mode MODES    only these: watched,late,closed,no-hosts,no-patterns,restarted,no-rules,no-rules-late
  --show          print the transcripts and unrecorded requests, and save each verdict in test-results/replay
  --complete      fail if a tape lacks a request
  --parallel      share the tapes among one process for each core. Each prints its own scorecard
  --rewrite       renew the transcripts and the baseline, unless a grade gets worse
  --accept-worse  with --rewrite: renew those too
  --record        record the named situations on real engines, as root, and then --adopt them
  --adopt         add the tapes in test-results/tapes whose replay agrees with their live run
  --planted       check that each planted bug fails a replay
  --perturb       run seeded variants of the tapes instead. A NAME may also be a variant, such as
                  postgres.kill/late/noise/3. MODES is one mode or files, and --quick is a fixed sample
  --change KINDS  with --perturb: only these rows or kinds of change, such as removal or zone,clone`

const FLAGS = [
  'quick',
  'common',
  'show',
  'complete',
  'parallel',
  'rewrite',
  'accept-worse',
  'record',
  'adopt',
  'planted',
  'perturb',
  'help',
]

/** These renew the baseline that all tapes share, or do not divide their work. */
const SERIAL_FLAGS = ['rewrite', 'record', 'adopt', 'planted', 'perturb']

export function exitWithUsage(mistake) {
  console.error(`${mistake}\n\n${USAGE}`)
  process.exit(2)
}

export function readOptions() {
  const options = {
    mode: { type: 'string' },
    change: { type: 'string' },
    skip: { type: 'string' },
    ...Object.fromEntries(FLAGS.map((name) => [name, { type: 'boolean' }])),
  }
  try {
    const { values, positionals } = parseArgs({ options, allowPositionals: true })
    values.rewrite ||= process.env.REWRITE === '1'
    const serial = values.parallel && SERIAL_FLAGS.find((name) => values[name])
    if (serial) exitWithUsage(`--${serial} runs in one process, so omit --parallel.`)
    if (!values.help) return { ...values, names: positionals }
  } catch (error) {
    exitWithUsage(error.message)
  }
  console.log(USAGE)
  process.exit(0)
}
