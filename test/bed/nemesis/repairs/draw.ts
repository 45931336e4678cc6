/** An installation, and what operators do on it, as a pure function of the seed. */
import { seededRandom, type Random } from '#core/base'
import type { KillPoint } from '#test/integration/engines/support/operations'
import { MEMBERS } from '../../engine'
import { pick } from '../draw'
import type { Fault } from '../fault'

/** Seeds from here on draw the installation too. */
export const INSTALLATION_SEEDS_FROM = 10_000_000
export const FAULT_MS = 5_000

/** What gives Quorate a reason to refuse. `member` is that of the story. */
export type Flaw =
  /** Of the member's host. */
  | 'tight-volume'
  /** The member's host commands are those of the neighbour. */
  | 'slip'
  /** Commits wait for the member. */
  | 'awaited'
  /** The primary's directory has a file that its server cannot read. */
  | 'stray-file'
  | 'linked-wal'
  | 'no-backup-tool'
  | 'unattached-neighbour'
  /** Quorate lacks the address of another standby, or only its host access. */
  | 'unattached-standby'
  | 'no-host-access'
  /** It lacks Patroni's store, or the host commands of the sentinels. */
  | 'unattached-companions'

/** What an engine can be drawn with. */
export interface Traits {
  readonly replications: readonly Installation['replication'][]
  /** Besides those that every engine can have. */
  readonly flaws: readonly Flaw[]
  /** Patroni or the sentinels decide the roles. */
  readonly isManaged: boolean
  /** The server makes its own copy once it has started, at full speed. */
  readonly copiesItself?: true
  /** Only an option file keeps a former primary from starting writable, and Quorate's hand-over leaves that as it is. */
  readonly hasRoleInFile?: true
}

export interface Installation {
  /** As its packages lay it out. */
  readonly isPackaged: boolean
  readonly sshUser: 'root' | 'sudoer'
  /** The data directory is a link, or has one inside. */
  readonly link: 'directory' | 'inside' | null
  readonly isMountPoint: boolean
  /** `sync`: commits wait for either standby. `cascade`: n3 follows n2. */
  readonly replication: 'async' | 'sync' | 'cascade'
  readonly hasOddTypes: boolean
  /** On MariaDB and MySQL, only the replicas' option files have `read_only`. */
  readonly startsWritable: boolean
  /** A second cluster shares the hosts and their volumes. Its primary is on the host of the story's member. */
  readonly hasNeighbour: boolean
  readonly flaws: readonly Flaw[]
  /** What a tight volume has free: this share of the member's data, and these megabytes. */
  readonly room: { readonly share: number; readonly extraMb: number }
}

export type Story = { readonly member: string } & (
  | { readonly kind: 'rebuild' | 'stop' | 'switchover' }
  | { readonly kind: 'crash'; readonly verb: 'start' | 'rejoin' }
  | { readonly kind: 'maintenance'; readonly stop: boolean }
  | { readonly kind: 'former-primary' | 'live-primary' | 'copy-and-ddl' | 'copy-and-dead-leader' }
)

export interface RepairDraw {
  readonly installation: Installation
  readonly story: Story
  /** What a second operator begins at the same moment. */
  readonly rival: Story | null
  /** It loses no write by itself. It begins at a step, by its place from 0 to 1. */
  readonly fault: { readonly fault: Fault; readonly place: number; readonly phase: KillPoint['phase'] } | null
}

const STANDBYS = ['n2', 'n3']
const COPY_FLAWS: readonly Flaw[] = ['tight-volume', 'stray-file', 'linked-wal', 'no-backup-tool']

const chance = (random: Random, share: number): boolean => random.next() < share
/** A standby that the story leaves alone. */
export const otherStandbyOf = ({ member }: Story): string => (member === 'n3' ? 'n2' : 'n3')
const losesLeader = ({ kind }: Story): boolean => kind === 'former-primary' || kind === 'copy-and-dead-leader'
const isOrdinary = ({ kind }: Story): boolean => ['rebuild', 'stop', 'crash', 'maintenance'].includes(kind)
const mayCopy = (story: Story): boolean =>
  story.kind === 'crash' ? story.verb === 'rejoin' : !['stop', 'maintenance', 'switchover'].includes(story.kind)

function drawStory(random: Random, { copiesItself }: Traits): Story {
  const standby = pick(random, STANDBYS)
  const anyMember = pick(random, ['n1', 'n1', standby])
  const maintenance: Story = { kind: 'maintenance', member: anyMember, stop: chance(random, 0.5) }
  return pick<Story>(random, [
    { kind: 'rebuild', member: standby },
    { kind: 'rebuild', member: standby },
    { kind: 'stop', member: anyMember },
    { kind: 'crash', member: standby, verb: pick(random, ['start', 'rejoin']) },
    maintenance,
    maintenance,
    { kind: 'former-primary', member: 'n1' },
    { kind: 'live-primary', member: 'n1' },
    { kind: 'copy-and-dead-leader', member: standby },
    { kind: copiesItself ? 'rebuild' : 'copy-and-ddl', member: standby },
  ])
}

/** Leaves out the flaws that do not bear on the story, and those with which it stops writes by itself. */
function fits(flaw: Flaw, story: Story): boolean {
  switch (flaw) {
    case 'awaited':
      return isOrdinary(story) && story.kind !== 'crash' && story.member !== 'n1'
    case 'slip':
    case 'unattached-standby':
      return isOrdinary(story)
    default:
      return mayCopy(story) || !COPY_FLAWS.includes(flaw)
  }
}

function suits(replication: Installation['replication'], { kind, member }: Story): boolean {
  // A new primary would wait for the standby that is being copied.
  if (replication === 'sync') return kind !== 'copy-and-dead-leader'
  // The copy of a cascade's source is refused, and so would never meet its trouble.
  return replication !== 'cascade' || member !== 'n2' || !kind.startsWith('copy-')
}

function drawInstallation(random: Random, traits: Traits, story: Story): Installation {
  const common: Flaw[] = ['tight-volume', 'tight-volume', 'slip', 'slip', 'unattached-neighbour', 'no-host-access']
  const possible = [...common, 'awaited' as const, ...traits.flaws].filter((flaw) => fits(flaw, story))
  const drawn = new Set(Array.from({ length: pick(random, [0, 0, 0, 1, 1, 2]) }, () => pick(random, possible)))
  // Nothing could tell Quorate that a command belongs to a cluster that it does not know.
  if (drawn.has('slip')) drawn.delete('unattached-neighbour')
  const replications = traits.replications.filter((each) => suits(each, story))
  return {
    isPackaged: chance(random, 0.5),
    sshUser: pick(random, ['root', 'sudoer']),
    link: pick(random, [null, null, 'directory', 'inside']),
    isMountPoint: chance(random, 0.25),
    replication: drawn.has('awaited') ? 'sync' : pick(random, ['async', ...replications]),
    hasOddTypes: chance(random, 0.7),
    startsWritable: chance(random, 0.5),
    hasNeighbour:
      drawn.has('slip') || drawn.has('unattached-neighbour') || chance(random, drawn.has('tight-volume') ? 0.8 : 0.2),
    flaws: [...drawn],
    room: { share: pick(random, [0.5, 1.15, 1.15]), extraMb: pick(random, [0, 0, 64]) },
  }
}

function drawRival(random: Random, traits: Traits, story: Story, { startsWritable }: Installation): Story {
  const member = otherStandbyOf(story)
  return pick<Story>(random, [
    { kind: 'stop', member },
    { kind: 'rebuild', member },
    { kind: 'maintenance', member, stop: chance(random, 0.5) },
    { kind: 'rebuild', member: story.member === 'n1' ? member : story.member },
    // A switchover only warns of a primary that would start writable.
    { kind: traits.hasRoleInFile && startsWritable ? 'stop' : 'switchover', member },
  ])
}

function drawFault(random: Random, { member }: Story): NonNullable<RepairDraw['fault']> {
  const peers = MEMBERS.filter((each) => each !== member)
  const fault = pick<Fault>(random, [
    { kind: 'drop', from: ['console'], to: MEMBERS },
    { kind: 'reject', from: ['console'], to: [member], port: 22 },
    { kind: pick(random, ['kill', 'freeze']), hosts: ['console'], program: 'quorate' },
    { kind: 'kill', hosts: [member], program: 'sshd' },
    { kind: 'slow', hosts: [member], delayMs: FAULT_MS, isDetached: chance(random, 0.5) },
    { kind: 'drop', from: [member], to: member === 'n1' ? ['console'] : peers },
  ])
  return { fault, place: random.integer(0, 100) / 100, phase: pick(random, ['before', 'sent', 'after']) }
}

export function drawRepair(traits: Traits, seed: number): RepairDraw {
  const random = seededRandom(seed)
  const story = drawStory(random, traits)
  const installation = drawInstallation(random, traits, story)
  const trouble = isOrdinary(story) ? pick(random, [null, null, 'rival', 'fault']) : null
  return {
    installation,
    story,
    rival: trouble === 'rival' ? drawRival(random, traits, story, installation) : null,
    fault: trouble === 'fault' ? drawFault(random, story) : null,
  }
}

/** Nothing goes wrong while the story's repair runs, and nobody else acts. */
export const isCalm = ({ story, rival, fault }: RepairDraw): boolean =>
  rival === null && fault === null && (isOrdinary(story) || story.kind === 'former-primary')

/** Whether the installation leaves Quorate no reason to refuse the story. */
export function isSound({ installation, story }: RepairDraw, { hasRoleInFile }: Traits): boolean {
  const { flaws, replication, startsWritable } = installation
  const feedsAnother = replication === 'cascade' && story.member === 'n2' && story.kind !== 'crash'
  const wouldReturnWritable = hasRoleInFile && startsWritable && story.member === 'n1' && !losesLeader(story)
  return flaws.length === 0 && !feedsAnother && !wouldReturnWritable
}
