/** The figures of a host, read from what its kernel prints. */
import { isUnknown, unknown, type Measured } from '../observation'
import type { Frame } from './frames'
import { volumesOf, type MeasuredVolume } from './volumes'

export interface Space {
  readonly usedBytes: number
  /** What can be used at all. */
  readonly totalBytes: number
}

export interface HostFigures {
  /** Share of all cores that was busy since the frame before. */
  readonly cpuShare: Measured<number>
  readonly cores: Measured<number>
  /** Processes that ran or waited to run, on average over a minute. */
  readonly load: Measured<number>
  readonly memory: Measured<Space>
  /** Of the disk that holds the home folder. */
  readonly disk: Measured<Space>
  /** Those with the data and logs of attached members. */
  readonly volumes?: readonly MeasuredVolume[]
  readonly uptimeMs: Measured<number>
  readonly receivedPerSecond: Measured<number>
  readonly sentPerSecond: Measured<number>
  /** How far its clock is ahead of the console's, and by how much that may be wrong. */
  readonly clock: Measured<{ readonly aheadMs: number; readonly uncertaintyMs: number }>
}

/** Interfaces whose traffic passes through another one too, or never leaves the host. */
const INNER = /^(lo|veth|docker|br|virbr|cni|cali|flannel|lxc|tap|vnet|dummy|ifb|bond|team|tun|wg|tailscale)|[.@]/
const PATTERNS = {
  cpu: /^cpu((?: +\d+){4,10})$/,
  cores: /^cores (\d+)$/,
  load: /^(\d+\.\d+) \d+\.\d+ \d+\.\d+ \d+\/\d+ \d+$/,
  uptime: /^(\d+\.\d+) \d+\.\d+$/,
  memoryTotal: /^MemTotal: +(\d+) kB$/,
  memoryFree: /^MemAvailable: +(\d+) kB$/,
  // Used and available, without what is reserved for root.
  disk: / \d+ +(\d+) +(\d+) +\d+% \//,
} as const
const INTERFACE = /^ *([^ :]+): *(\d+)(?: +\d+){7} +(\d+)(?: +\d+){7}$/

const numberOf = (text: string | undefined): number | null => {
  const value = text === undefined ? Number.NaN : Number(text)
  return value <= Number.MAX_SAFE_INTEGER ? value : null
}

/** Returns the numbers in the first line that matches; null if no line does, or if a number is too large to be true. */
function numbersIn(lines: readonly string[], name: keyof typeof PATTERNS): readonly number[] | null {
  for (const line of lines) {
    const found = PATTERNS[name]
      .exec(line)
      ?.slice(1)
      .flatMap((text) => text.trim().split(/ +/))
      .map(numberOf)
    if (found !== undefined) return found.every((each) => each !== null) ? found : null
  }
  return null
}

interface Counters {
  readonly seconds: number
  readonly busy: number
  readonly idle: number
  readonly received: number
  readonly sent: number
}

/** What only grows. NaN if it is not told. */
function countersOf({ lines }: Frame): Counters {
  // user, nice, system, idle, waiting for disks, two kinds of interrupts, stolen. What guests take is part of the first
  // two.
  const ticks = numbersIn(lines, 'cpu')?.slice(0, 8)
  const idle = ticks === undefined ? Number.NaN : (ticks[3] ?? 0) + (ticks[4] ?? 0)
  const interfaces = lines.flatMap((line) => {
    const [, name = '', received, sent] = INTERFACE.exec(line) ?? []
    return name === '' || INNER.test(name)
      ? []
      : [[numberOf(received) ?? Number.NaN, numberOf(sent) ?? Number.NaN] as const]
  })
  const sum = (at: 0 | 1): number =>
    interfaces.length === 0 ? Number.NaN : interfaces.reduce((total, each) => total + each[at], 0)
  return {
    seconds: numbersIn(lines, 'uptime')?.[0] ?? Number.NaN,
    busy: (ticks ?? []).reduce((total, each) => total + each, 0) - idle,
    idle,
    received: sum(0),
    sent: sum(1),
  }
}

const spaceOf = (used: number | undefined, free: number | undefined): Measured<Space> =>
  used === undefined || free === undefined || used < 0 || used + free <= 0
    ? unknown('not-reported')
    : { usedBytes: used * 1024, totalBytes: (used + free) * 1024 }

/** `date` prints seconds and nanoseconds as one number; without nanoseconds only the second is known. */
function clockOf({ clock, heardAtMs }: Frame, askedAtMs: number): HostFigures['clock'] {
  const [, seconds, nanoseconds] = /^(\d{10})(\d{9})?(?:%?N)?$/.exec(clock) ?? []
  if (seconds === undefined || heardAtMs < askedAtMs) return unknown('not-reported')
  const hostMs = Number(seconds) * 1000 + (nanoseconds === undefined ? 500 : Number(nanoseconds) / 1e6)
  return {
    aheadMs: hostMs - (askedAtMs + heardAtMs) / 2,
    uncertaintyMs: (heardAtMs - askedAtMs) / 2 + (nanoseconds === undefined ? 500 : 0),
  }
}

/** How full it is. */
export const shareOf = (space: Measured<Space>): Measured<number> =>
  isUnknown(space) ? space : space.usedBytes / space.totalBytes

/** @param before the previous frame, for rates; null for the first frame */
export function figuresOf(
  frame: Frame,
  before: Frame | null,
  askedAtMs: number,
  paths: readonly string[] = [],
): HostFigures {
  const { lines } = frame
  const first = (name: keyof typeof PATTERNS): number | undefined => numbersIn(lines, name)?.[0]
  const [now, then] = [countersOf(frame), before === null ? null : countersOf(before)]
  /** Counters that went back were reset, as by a restart of the host. */
  const growth = (name: keyof Counters): number =>
    then !== null && now[name] >= then[name] ? now[name] - then[name] : Number.NaN
  const ratio = (part: number, whole: number): Measured<number> =>
    part >= 0 && whole > 0 ? part / whole : unknown(before === null ? 'not-measured' : 'not-reported')
  const [total, free] = [first('memoryTotal'), first('memoryFree')]
  const [used, available] = numbersIn(lines, 'disk') ?? []
  return {
    cpuShare: ratio(growth('busy'), growth('busy') + growth('idle')),
    cores: first('cores') || unknown('not-reported'),
    load: first('load') ?? unknown('not-reported'),
    memory: spaceOf(total === undefined || free === undefined ? undefined : total - free, free),
    disk: spaceOf(used, available),
    ...(paths.length > 0 && { volumes: volumesOf(lines, paths, before?.lines) }),
    uptimeMs: now.seconds >= 0 ? Math.round(now.seconds * 1000) : unknown('not-reported'),
    receivedPerSecond: ratio(growth('received'), growth('seconds')),
    sentPerSecond: ratio(growth('sent'), growth('seconds')),
    clock: clockOf(frame, askedAtMs),
  }
}
