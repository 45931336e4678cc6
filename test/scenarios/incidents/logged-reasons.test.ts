/** Of the lines of an excerpt, the one that says most is the cause. */
import { expect, test } from 'vitest'
import { rootCauseOf } from '#contract/diagnosis'
import { Digester } from '#core/log-files'
import { diagnoseLogFiles } from '#console/alerting/log-files'

async function verdictsOn(lines: readonly string[]): Promise<(string | undefined)[][]> {
  const digester = new Digester()
  digester.beginFile('a.log', 'a')
  digester.write(lines.join('\n'))
  const report = await diagnoseLogFiles({ digests: digester.finish(), timeZone: 'UTC' }, Date.UTC(2027, 0))
  if (!report.ok) throw new Error('The file was refused.')
  return report.value.incidents.map(({ incident }) => [
    rootCauseOf(incident.diagnosis)?.kind,
    incident.judgement.nextStep?.code,
  ])
}

const mysql = (second: number, text: string): string =>
  `${new Date(Date.UTC(2026, 4, 2, 8, 0, second)).toISOString()} 0 ${text}`
const mongodb = (level: string, msg: string, attr = {}): string =>
  JSON.stringify({
    t: { $date: '2026-05-02T08:00:00.000+00:00' },
    s: level,
    c: 'STORAGE',
    id: 1,
    ctx: 'initandlisten',
    msg,
    attr,
  })
const attempt = (second: number, error: string): string[] => [
  mysql(second, '[System] [MY-010116] [Server] /usr/sbin/mysqld (mysqld 8.0.36) starting as process 71'),
  mysql(second, '[Note] [MY-000000] [Galera] GCache DEBUG: opened preamble:'),
  'Version: 2',
  mysql(second + 5, `[ERROR] [MY-000000] [Galera] ${error}`),
  mysql(second + 5, '[ERROR] [MY-010119] [Server] Aborting'),
]

test.each<[string, string[], string, string]>([
  [
    'a fatal line outranks a fragment',
    [0, 60, 120].flatMap((second) => attempt(second, 'It may not be safe to bootstrap the cluster from this node.')),
    'unsafe-bootstrap',
    'bootstrap-newest',
  ],
  [
    'what failed outranks the abort',
    attempt(0, 'gcs connect failed: Connection timed out'),
    'join-failed',
    'reach-peers',
  ],
  [
    'a denial outranks the guess and the assertion after it',
    [
      mongodb('E', 'WiredTiger error', { message: 'WiredTiger.wt: handle-open: open: Operation not permitted' }),
      mongodb(
        'W',
        'Failed to start up WiredTiger under any compatibility version. This may be due to an unsupported upgrade or downgrade.',
      ),
      mongodb('F', 'Fatal assertion'),
    ],
    'no-permission',
    'correct-permissions',
  ],
  [
    'a fault outranks what it has made fail',
    [
      '[2026-05-02 08:00:00,000] ERROR Shutdown broker because all log dirs in /d have failed (kafka.log.LogManager)',
      '[2026-05-02 08:00:00,100] ERROR Error while flushing log (kafka.server.LogDirFailureChannel)',
      'java.io.IOException: No space left on device',
    ],
    'disk-full',
    'free-disk',
  ],
  [
    'a name that does not resolve outranks the setting that has it',
    [
      "1:X 02 May 2026 08:00:00.000 # Failed to resolve hostname 'cache'",
      '*** FATAL CONFIG FILE ERROR (Redis 7.0.15) ***',
      "Can't resolve instance hostname.",
    ],
    'dns-failure',
    'correct-host-name',
  ],
  [
    'a member that its set does not list is not well for being ready',
    [mongodb('I', 'This node is not a member of the config'), mongodb('I', 'Waiting for connections')],
    'not-member',
    'join-afresh',
  ],
  [
    'damage has a step',
    ['LOG:  invalid primary checkpoint record', 'PANIC:  could not locate a valid checkpoint record'],
    'corrupt',
    'rebuild-damaged',
  ],
])('%s', async (_name, lines, kind, step) => expect(await verdictsOn(lines)).toEqual([[kind, step]]))
