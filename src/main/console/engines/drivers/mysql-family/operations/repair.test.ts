import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { shellQuote } from '#main/ssh/shell'
import { choose } from './bootstrap'
import { hasErrant, parseScan, scanner, type Positions } from './lost-writes'

const UUID = 'aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa'
const event = (what: string): string => `# at 4\n#260102  3:04:05 server id 1  end_log_pos 9 CRC32 0x0 \t${what}\n`
const mariadbLog = (header: string, ...ids: string[]): string =>
  event(`Gtid list [${header}]`) + ids.map((id) => event(`GTID ${id} trans`)).join('')
const mysqlLog = (header: string, ...ids: string[]): string =>
  event(`Previous-GTIDs\n# ${header}`) +
  ids.map((id) => event(`GTID\tlast_committed=0\nSET @@SESSION.GTID_NEXT= '${id}'/*!*/;`)).join('')

/** `logs` are the decoder's output, the oldest first. It fails on null. */
function scan(logs: readonly (string | null)[], held: Positions['held'], purged: Positions['purged'] = []) {
  const cases = logs.map((each, i) => `${i + 1}) ${each === null ? 'false' : `printf %s ${shellQuote(each)}`} ;;`)
  const script = `${scanner({ held, purged })}
logs() { seq ${logs.length}; }; tac() { sort -r; }; decode() { case $2 in ${cases.join(' ')} esac; }; scan`
  const { writes, isBehind } = parseScan(execFileSync('sh', ['-c', script], { encoding: 'utf8', stdio: 'pipe' }), true)
  return { ...writes, isBehind }
}

test('lost transactions are found by server, back to the fork and no further', () => {
  const logs = [null, mariadbLog('0-3-2,\n# 0-1-4', '0-1-5', '0-1-6'), mariadbLog('0-3-2,\n# 0-1-6', '0-1-7')]
  expect(
    scan(logs, [
      ['0-1', 1, 5],
      ['0-2', 1, 90],
      ['0', 1, 80],
    ]),
  ).toMatchObject({ count: 2, listed: ['0-1-6', '0-1-7'], fromMs: Date.UTC(2026, 0, 2, 3, 4, 5) })
  expect(
    hasErrant(
      [['0-1', 1, 7]],
      [
        ['0-1', 1, 5],
        ['0', 1, 80],
      ],
    ),
  ).toBe(true)
})

test('gaps and tags count, and purged logs are noticed', () => {
  const logs = [mysqlLog(`${UUID}:1-3:t:1`, `${UUID}:4`, `${UUID}:5`, `${UUID}:t:2`)]
  expect(
    scan(
      logs,
      [
        [UUID, 1, 3],
        [UUID, 5, 9],
        [`${UUID}:t`, 1, 1],
      ],
      [[UUID, 1, 5]],
    ),
  ).toMatchObject({ count: 2, isBehind: false })
  expect(
    scan(
      logs,
      [
        [UUID, 1, 9],
        [`${UUID}:t`, 1, 2],
      ],
      [[UUID, 1, 6]],
    ),
  ).toMatchObject({ state: 'none', isBehind: true })
})

test.each([[[]], [[null]], [[event('Ignorable')]], [[mariadbLog('0-1-9')]]])(
  'logs that end before the fork prove nothing: %j',
  (logs) => {
    expect(scan(logs, [['0-1', 1, 5]])).toMatchObject({ state: 'on-disk', count: null })
  },
)

test('a bootstrap leaves out what it could lose, and only if that is accepted', () => {
  const chosen = (positions: (string | null)[], request = {}): string =>
    choose(
      positions.map((position, i) => ({ id: String(i), name: '', position })),
      (one, other) => one.startsWith(other),
      request,
    )
      .map(({ id }) => id)
      .join('')
  expect(chosen(['', 'a', 'ab'])).toBe('201')
  expect(chosen([null, 'a', 'ab'], { acceptLoss: true })).toBe('21')
  expect(chosen(['a', 'ab', 'ac'], { acceptLoss: true, to: '1' })).toBe('10')
  for (const positions of [
    [null, 'a'],
    ['ab', 'ac'],
    ['', ''],
  ])
    expect(() => chosen(positions)).toThrow('could lose')
  expect(() => chosen(['a', 'ab'], { to: '0' })).toThrow('could lose')
})
