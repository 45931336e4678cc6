/** Three members of one replication group, and what their engine does by itself. It knows nothing of Quorate. */

export const IDS = ['n1', 'n2', 'n3']

/** `inMemory`: a server starts with whatever its files hold, and its replicas copy that. */
export const ENGINES = {
  postgres: { inMemory: false, isAutomatic: false },
  redis: { inMemory: true, isAutomatic: false },
  sentinel: { inMemory: true, isAutomatic: true },
  patroni: { inMemory: false, isAutomatic: true },
} as const
export type Engine = keyof typeof ENGINES

/** A branch of the log, and how many writes it has inherited. The first has none. */
export interface Branch {
  readonly id: number
  readonly from: number
}

export interface Member {
  readonly id: string
  state: 'running' | 'frozen' | 'dead'
  role: 'primary' | 'replica'
  sourceId: string | null
  /** Its writes, each named by its branch and its place. */
  log: string[]
  /** Oldest first. */
  branches: Branch[]
  /** Undefined until a start is attempted. */
  canStart?: boolean
}

export interface World {
  readonly engine: Engine
  readonly members: Member[]
  /** The last primary, as a lock or the sentinels name it. */
  namedId: string
  branchCount: number
}

export const memberIn = ({ members }: World, id: string | null | undefined) => members.find((each) => each.id === id)
export const running = ({ members }: World): Member[] => members.filter(({ state }) => state === 'running')
export const primariesOf = (world: World): Member[] => running(world).filter(({ role }) => role === 'primary')
export const branchOf = ({ branches }: Member): number => branches.at(-1)?.id ?? 0
export const lacking = (member: Member, writes: readonly string[]): string[] =>
  writes.filter((each) => !member.log.includes(each))

export const copyOf = (world: World): World => ({ ...world, members: world.members.map((each) => ({ ...each })) })

export function follow(member: Member, primary: Member): void {
  Object.assign(member, { role: 'replica', sourceId: primary.id, log: primary.log, branches: primary.branches })
}

export function promote(world: World, member: Member): void {
  const branch = { id: ++world.branchCount, from: member.log.length }
  Object.assign(member, { role: 'primary', sourceId: null, branches: [...member.branches, branch] })
  world.namedId = member.id
}

export function write(primary: Member, count: number): void {
  const added = Array.from({ length: count }, (_, at) => `${branchOf(primary)}.${primary.log.length + at}`)
  primary.log = [...primary.log, ...added]
}

export const furthestOf = (members: readonly Member[]): Member | undefined =>
  members.toSorted((one, other) => branchOf(other) - branchOf(one) || other.log.length - one.log.length)[0]

/** Returns false if the server does not come up. Redis begins a new history with each start as a primary. */
export function start(world: World, member: Member): boolean {
  const { inMemory, isAutomatic } = ENGINES[world.engine]
  const isClonedByPatroni = isAutomatic && primariesOf(world).length > 0
  if (member.canStart === false || (member.log.length === 0 && !inMemory && !isClonedByPatroni)) return false
  member.state = 'running'
  if (inMemory && member.role === 'primary') member.branches = [{ id: ++world.branchCount, from: 0 }]
  if (!inMemory && isAutomatic) member.role = 'replica'
  return true
}

/** Lets the engine fail over and replicate, until nothing changes. */
export function settle(world: World): void {
  const { inMemory, isAutomatic } = ENGINES[world.engine]
  const named = memberIn(world, world.namedId)
  if (isAutomatic && !(named?.state === 'running' && named.role === 'primary')) {
    const best = furthestOf(running(world))
    if (best) promote(world, best)
  }
  for (const member of running(world)) {
    const source = memberIn(world, isAutomatic ? world.namedId : member.sourceId)
    if (source === undefined || source === member || !primariesOf(world).includes(source)) continue
    const canStream = branchOf(member) <= branchOf(source) && lacking(source, member.log).length === 0
    if (inMemory || isAutomatic || canStream) follow(member, source)
  }
}

export const FILES = ['current', 'older', 'none'] as const
export type Fate = { readonly state: Member['state']; readonly files: (typeof FILES)[number] }

export interface Story {
  readonly engine: Engine
  readonly failoverCount: number
  /** Each primary fails with a write that no replica has, and the last replica is a write behind. */
  readonly hasLag: boolean
  /** By member. A former primary that runs has been rejoined. */
  readonly fates: readonly Fate[]
}

/** Returns the world at each moment that a console could have polled, up to the fault's end. */
export function momentsOf({ engine, failoverCount, hasLag, fates }: Story): World[] {
  const members = IDS.map((id): Member => ({
    id,
    state: 'running',
    role: 'replica',
    sourceId: 'n1',
    log: [],
    branches: [],
  }))
  const world: World = { engine, members, namedId: 'n1', branchCount: 0 }
  const moments: World[] = []
  let older: readonly Member[] = []
  for (const [at, primary] of members.slice(0, failoverCount + 1).entries()) {
    const replicas = running(world).filter((each) => each !== primary)
    promote(world, primary)
    write(primary, 2)
    for (const each of replicas) follow(each, primary)
    if (at === 0) older = copyOf(world).members
    moments.push(copyOf(world))
    write(primary, 2)
    for (const each of replicas) follow(each, primary)
    if (hasLag && replicas[1]) replicas[1].log = primary.log.slice(0, -1)
    moments.push(copyOf(world))
    if (hasLag) write(primary, 1)
    if (at === failoverCount) break
    primary.state = fates[at]?.state === 'frozen' ? 'frozen' : 'dead'
    moments.push(copyOf(world))
  }
  for (const [at, member] of members.entries()) {
    const { state, files } = fates[at] ?? { state: 'running', files: 'current' }
    const last = members[failoverCount] ?? member
    if (state === 'running' && member.state !== 'running') follow(member, last)
    member.state = state
    if (files === 'current' || (state === 'running' && member === last)) continue
    const copy = files === 'older' ? older[at] : { log: [], branches: [] }
    Object.assign(member, { log: copy?.log, branches: copy?.branches })
    // PostgreSQL keeps its role in its data directory.
    if (files === 'older' && !ENGINES[engine].inMemory) member.role = older[at]?.role ?? member.role
  }
  const fault = copyOf(world)
  settle(world)
  return [...moments, fault, world]
}
