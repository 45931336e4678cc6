import { afterEach, describe, expect, test, vi } from 'vitest'
import type { AlertState } from '#contract/health'
import { MEMORY_ONLY_SECRET_STORE } from '#contract/ports'
import { deliver } from './deliver'
import { DELIVERY_TIMEOUT_MS, notDelivered, refused, type Delivery } from './delivery'
import { ATTEMPTS_MAX } from './dispatcher'
import { runCommand } from './command'
import { Outbox, OUTBOX_LIMITS } from './outbox'
import { alert, closeAll, FROM_WINDOW, receiversOf, serve } from './receivers.fixture'
import { subjectsFor } from './subjects'

const QUIET = { silencedUntilMs: 1 }
const PATIENT = { timeout: 20_000 }
afterEach(() => void vi.useRealTimers())
afterEach(closeAll)

describe('an outbox', () => {
  function outboxOf(
    accepts: (line: string) => boolean = () => true,
    kept: ReturnType<Outbox['toStored']> = [],
    failure: Delivery = notDelivered('No.'),
  ) {
    vi.useFakeTimers({ now: 0 })
    const [heard, triedAtMs]: [string[], number[]] = [[], []]
    const outbox = new Outbox(kept, {
      nowMs: Date.now,
      policy: () => ({ attemptsMax: ATTEMPTS_MAX.plain, sendsEscalation: true }),
      shared: () => null,
      mergedInto: () => null,
      onProgress: () => undefined,
      send: ([sent]) => {
        const line = `${sent?.letter.labels['issue']} ${sent?.resolvedAtMs === null ? 'firing' : 'resolved'}`
        triedAtMs.push(Date.now())
        if (accepts(line)) heard.push(line)
        return Promise.resolve(accepts(line) ? null : failure)
      },
    })
    const follow = async (...steps: AlertState[][]): Promise<void> => {
      for (const open of steps) {
        outbox.sync(
          subjectsFor(
            { kind: 'webhook', clusterId: null, clusters: null, severity: 'info', language: 'en' },
            {
              alerts: new Map(open.map((each) => [each.id, each])),
              incidents: [],
              site: '',
              nameOf: () => 'orders',
              wordingOf: (_id, language) => ({ language, cluster: 'orders' }),
              isShared: () => false,
            },
          ),
        )
        await vi.advanceTimersByTimeAsync(0)
      }
    }
    return { outbox, heard, triedAtMs, follow }
  }

  test.each<[string, Partial<AlertState>[], string[]]>([
    ['tells begin and end once', [{}, {}], ['n1 firing', 'n1 resolved']],
    ['tells nothing that is pending or silenced', [{ phase: 'pending' }, QUIET], []],
    ['tells what outlasts its silence', [QUIET, {}], ['n1 firing', 'n1 resolved']],
    ['ends what was silenced after it was told', [{}, QUIET], ['n1 firing', 'n1 resolved']],
    [
      'tells again what has become critical',
      [{}, { severity: 'critical' }, {}],
      ['n1 firing', 'n1 firing', 'n1 resolved'],
    ],
  ])('%s', async (_name, changes, expected) => {
    const { heard, follow, outbox } = outboxOf()
    await follow(...changes.map((change) => [alert('n1', change)]), [])
    expect([heard, outbox.toStored()]).toEqual([expected, []])
  })

  test('retries ever more slowly, then gives up and says so', async () => {
    const { outbox, triedAtMs, follow } = outboxOf(() => false)
    await follow([alert('n1')], [alert('n1')])
    await vi.runAllTimersAsync()
    expect([triedAtMs.slice(0, 4), triedAtMs.length]).toEqual([[0, 1_000, 3_000, 7_000], 60])
    expect(outbox.state()).toMatchObject({ waiting: 0, givenUp: 1, failure: { reason: 'No.', retryAtMs: null } })
  })

  test('waits as long as the receiver asks, even if more is queued', async () => {
    const { triedAtMs, follow } = outboxOf(() => false, [], { ...notDelivered('Later.'), retryAfterMs: 90_000 })
    await follow([alert('n1')], [alert('n1'), alert('n2')])
    await vi.advanceTimersByTimeAsync(100_000)
    expect(triedAtMs).toEqual([0, 90_000])
  })

  test('does not repeat what was refused, until a test succeeds', async () => {
    let isBroken = true
    const { outbox, heard, triedAtMs, follow } = outboxOf(
      (line) => !isBroken || line.startsWith('n2'),
      [],
      refused('No.', ''),
    )
    await follow([alert('n1'), alert('n2')])
    await vi.runAllTimersAsync()
    expect([triedAtMs, heard, outbox.state().givenUp]).toEqual([[0, 0], ['n2 firing'], 1])
    isBroken = false
    await outbox.test([])
    await outbox.drain()
    expect(heard.at(-1)).toBe('n1 firing')
  })

  test('counts an abandoned message once, also when it is evicted', async () => {
    const { outbox, follow } = outboxOf((line) => !line.startsWith('lost'))
    const others = Array.from({ length: OUTBOX_LIMITS.entriesMax }, (_, i) => alert(`n${i}`))
    await follow([alert('lost')])
    await vi.runAllTimersAsync()
    await follow(others)
    expect(outbox.state()).toMatchObject({ waiting: 0, givenUp: 1 })
  })

  test('a refused message holds up no other, and the next console sends it in order', async () => {
    const first = outboxOf((line) => line.startsWith('n2'))
    const open = [alert('n1', { id: 'again' }), alert('n2')]
    await first.follow([alert('n1')], open)
    await vi.advanceTimersByTimeAsync(OUTBOX_LIMITS.retryFirstMs)
    first.outbox.close()
    const next = outboxOf(undefined, first.outbox.toStored())
    await next.follow(open)
    expect([first.heard, next.heard]).toEqual([['n2 firing'], ['n1 firing', 'n1 resolved', 'n1 firing']])
  })
})

describe('a webhook', () => {
  test('gets the alerts of its cluster as Alertmanager writes them, though its answers never end', async () => {
    const { got, target } = await serve((response) => response.write('and so on'))
    const { receivers } = receiversOf()
    await receivers.handlers['receivers.add']({ clusterId: 'c1', target }, FROM_WINDOW)
    receivers.sync([alert('n2', { clusterId: 'c2' }), alert('n1')])
    receivers.sync([])
    await expect.poll(() => got.length, PATIENT).toBe(2)
    const groupLabels = { alertname: 'node-failed', cluster_id: 'c1', issue: 'n1' }
    const [labels, annotations] = [
      { ...groupLabels, cluster: 'orders', member: 'n1', severity: 'warning' },
      { summary: 'Dead.', description: 'Why. Look.', situation: 'Writes go on.' },
    ]
    expect(got.map(({ body }) => JSON.parse(body) as unknown)).toEqual(
      [
        ['firing', '0001-01-01T00:00:00Z'],
        ['resolved', '1970-01-01T00:00:09.000Z'],
      ].map(([status, endsAt]) => ({
        version: '4',
        groupKey: '{}:{alertname="node-failed", cluster_id="c1", issue="n1"}',
        truncatedAlerts: 0,
        status,
        receiver: 'quorate',
        groupLabels,
        commonLabels: labels,
        commonAnnotations: annotations,
        externalURL: '',
        alerts: [
          {
            status,
            labels,
            annotations,
            startsAt: '1970-01-01T00:00:02.000Z',
            endsAt,
            generatorURL: '',
            fingerprint: expect.stringMatching(/^[\da-f]{16}$/) as unknown,
          },
        ],
      })),
    )
  })

  test.each(['https://me:s3cret@pager.test/', 'https://pager.test/?key=s3cret'])(
    'at %s is refused without a secret store',
    async (url) => {
      const { receivers, files } = receiversOf({
        secrets: { seal: () => Promise.resolve(null), unseal: () => Promise.resolve(null) },
      })
      expect(
        await receivers.handlers['receivers.add']({ clusterId: null, target: { kind: 'webhook', url } }, FROM_WINDOW),
      ).toMatchObject({ error: { code: 'invalid-input' } })
      expect(JSON.stringify([...files])).not.toContain('s3cret')
    },
  )

  test.each([',', ', ', '\n'])('with two URLs, separated by %j, is refused', async (separator) => {
    const url = ['https://pager.test/a', 'https://pager.test/b'].join(separator)
    expect(
      await receiversOf({}).receivers.handlers['receivers.add'](
        { clusterId: null, target: { kind: 'webhook', url } },
        FROM_WINDOW,
      ),
    ).toMatchObject({ error: { message: 'A webhook can have only one URL.' } })
  })

  test('that redirects has failed, and its secret is in no file, list or failure', async () => {
    const { got, target } = await serve((response) => response.writeHead(307, { location: '/elsewhere' }).end('s3cret'))
    const {
      receivers: { handlers },
      files,
      failures,
    } = receiversOf()
    const added = await handlers['receivers.add']({ clusterId: null, target }, FROM_WINDOW)
    const tested = await handlers['receivers.test']({ receiverId: added.ok ? added.value.id : '' })
    expect([got.map(({ path }) => path), failures]).toEqual([['/s3cret'], ['The server responded with status 307.']])
    expect(JSON.stringify([tested, [...files], handlers['receivers.list']()])).not.toContain('s3cret')
    expect(
      (
        await handlers['receivers.add'](
          { clusterId: null, target: { kind: 'webhook', url: 'file:///etc/passwd' } },
          FROM_WINDOW,
        )
      ).ok,
    ).toBe(false)
  })
})

describe('a command', () => {
  const run = (message: string, ...command: string[]) =>
    runCommand(command, message, new AbortController().signal).then((failure) => failure?.reason ?? 'done')

  test('is added by a page only after a person has said yes', async () => {
    const wanted = { clusterId: null, target: { kind: 'command' as const, command: ['page', 'the boss'] } }
    const { receivers, files } = receiversOf()
    expect([await receivers.handlers['receivers.add'](wanted, FROM_WINDOW), files.size]).toMatchObject([
      { error: { code: 'needs-consent' } },
      0,
    ])
    const asking = receiversOf({ mayRun: (line) => Promise.resolve(line === "page 'the boss'") }).receivers
    expect((await asking.handlers['receivers.add'](wanted, FROM_WINDOW)).ok).toBe(true)
  })

  test('that fails is reported without its arguments', async () => {
    const onFailure = vi.fn()
    const { receivers, observe } = receiversOf({ mayRun: async () => true, onFailure })
    const target = { kind: 'command' as const, command: ['false', '--key', 'secret'] }
    await receivers.handlers['receivers.add']({ clusterId: null, target }, FROM_WINDOW)
    observe([alert('n1')])
    await vi.waitFor(() => expect(onFailure.mock.calls[0]?.[0].name).toBe('false'), PATIENT)
  })

  test('reads the message as data, and no shell reads its arguments', async () => {
    const hostile = '$(exit 1); `reboot` "'
    expect(await run(hostile, 'grep', '-qxF', hostile)).toBe('done')
    expect(await run('other', 'grep', '-qxF', hostile)).toBe('The program exited with code 1.')
  })

  test('that is missing, does not read or hangs harms nothing', async () => {
    expect(await run('', '/no/such')).toBe('The program did not start (ENOENT).')
    expect(await run('x'.repeat(1_000_000), 'true')).toBe('done')
    vi.useFakeTimers()
    const hanging = deliver(
      {
        target: { kind: 'command', command: ['sleep', '600'] },
        language: 'en',
        notifications: [],
        secrets: MEMORY_ONLY_SECRET_STORE,
        nowMs: Date.now,
      },
      new AbortController().signal,
    )
    vi.advanceTimersByTime(DELIVERY_TIMEOUT_MS)
    expect((await hanging)?.reason).toBe('There was no response within 10 s.')
  })
})
