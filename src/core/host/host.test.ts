import { describe, expect, it } from 'vitest'
import { figuresOf, frameReader, type Frame } from './index'

const MARK = 'c0ffee'
const ASKED = 1_766_508_000_000
const GNU = (cpu: string, uptime: string, received: number) => `cpu  ${cpu}
cores 4
1.50 0.75 0.30 2/345 6789
${uptime} 5000.00
MemTotal:        1000 kB
MemFree:          100 kB
MemAvailable:     400 kB
Inter-|   Receive                                                |  Transmit
 face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed
    lo: 9999999 1 0 0 0 0 0 0 9999999 1 0 0 0 0 0 0
  eth0: ${received} 5 0 0 0 0 0 0 700 4 0 0 0 0 0 0
veth12ab: 5555 5 0 0 0 0 0 0 5555 4 0 0 0 0 0 0
Filesystem     1024-blocks Used Available Capacity Mounted on
/dev/my disk          1000  600       200      75% /home`

const framed = (asked: number, clock: string, text: string): string => `${MARK} ${asked} ${clock}\n${text}\n${MARK}\n`
function framesOf(text: string, atMs = ASKED + 20, piece = text.length): readonly Frame[] | null {
  const frames: Frame[] = []
  const read = frameReader(MARK, (frame) => frames.push(frame))
  for (let at = 0; at < text.length; at += piece) if (!read(text.slice(at, at + piece), atMs)) return null
  return frames
}
const frameOf = (text: string, clock = ''): Frame => ({
  asked: '1',
  heardAtMs: ASKED + 20,
  clock,
  lines: text.split('\n'),
})

describe('frames', () => {
  it.each([1, 7, 10_000])('are found among what a login shell prints, in pieces of %i', (piece) => {
    const text = `Welcome! ${MARK}\n${MARK}\n\n${framed(1, '1766508000123456789', 'cores 4')}chatter\n${framed(2, '', '')}`
    expect(framesOf(text, ASKED, piece)).toEqual([
      { asked: '1', heardAtMs: ASKED, clock: '1766508000123456789', lines: ['cores 4'] },
      { asked: '2', heardAtMs: ASKED, clock: '', lines: [] },
    ])
  })

  it.each([
    ['one line without end', 'x'],
    ['lines without a frame', 'x\n'],
    ['a frame without end', `${MARK} 1 \ny\n`],
  ])('of a host that floods end the reading: %s', (_what, text) => {
    expect(framesOf(text.repeat(300_000), ASKED, 32_768)).toBeNull()
  })
})

describe('figures', () => {
  const before = frameOf(GNU('100 0 100 700 100 0 0 0 0 0', '1000.00', 1_000))

  it('of a Linux host', () => {
    expect(
      figuresOf(frameOf(GNU('150 0 150 750 150 0 0 0 50 0', '1005.00', 6_000), '1766508000011500000'), before, ASKED),
    ).toEqual({
      cpuShare: 0.5,
      cores: 4,
      uptimeMs: 1_005_000,
      load: 1.5,
      memory: { usedBytes: 600 * 1024, totalBytes: 1000 * 1024 },
      disk: { usedBytes: 600 * 1024, totalBytes: 800 * 1024 },
      receivedPerSecond: 1_000,
      sentPerSecond: 0,
      clock: { aheadMs: 1.5, uncertaintyMs: 10 },
    })
  })

  it('that take two frames are not known from one, nor over a restart of the host', () => {
    const none = { cpuShare: { unknown: 'not-measured' }, receivedPerSecond: { unknown: 'not-measured' } }
    expect(figuresOf(before, null, ASKED)).toMatchObject(none)
    expect(figuresOf(frameOf(GNU('1 0 1 7 1 0 0', '3.00', 10)), before, ASKED)).toMatchObject({
      cpuShare: { unknown: 'not-reported' },
      receivedPerSecond: { unknown: 'not-reported' },
      load: 1.5,
    })
  })

  it.each([
    ['BusyBox without nanoseconds', '1766508001'],
    ['BusyBox that does not know %N', '1766508001%N'],
    ['macOS', '1766508001N'],
  ])('of the clock are less sure with %s', (_what, clock) => {
    expect(figuresOf(frameOf('', clock), null, ASKED).clock).toEqual({ aheadMs: 1_490, uncertaintyMs: 510 })
  })

  it.each([
    '',
    'cpu\ncores\nMemTotal: kB',
    'cpu  -1 2 3 4\ncores -4\n1.5',
    `cpu  ${'9'.repeat(400)} 1 1 1\ncores ${'9'.repeat(30)}\nMemTotal: 10 kB\nMemAvailable: 20 kB`,
    '\0<b>\n/dev/x 1 0 0 0% /',
  ])('of garbage are unknown: %j', (text) => {
    const figures = figuresOf(frameOf(text, 'now'), frameOf(text), ASKED)
    expect(Object.values(figures).map((each) => typeof each === 'object' && 'unknown' in each)).toEqual(
      Array(9).fill(true),
    )
  })
})
