/** A replay reads the truth from these files, so they import only types from the test bed. */
import type { Database } from '../../bed/database'
import type { Host } from '../../bed/host'
import type { Site } from '../../bed/site'
import type { Truth } from '../tape'

export type Repair = () => Promise<unknown>

export interface Situation extends Truth {
  /** Further lines of each member's option file, or flags where it has none. */
  readonly settings?: readonly string[]
  /** An engine of the bed that runs on the same hosts, as the cluster `neighbour`. The transcript then shows the pages. */
  readonly neighbour?: string
  /** How long the console watches beforehand. Default: 8 s. */
  readonly healthyMs?: number
  /** How long the fault lasts. Default and minimum: 40 s. */
  readonly faultMs?: number
  /** The situation brings its own clients. Otherwise one client writes about five times a second. */
  readonly hasOwnLoad?: true
  /** Runs before the recording. */
  prepare?(site: Site, leader: Host): Promise<unknown>
  /** Injects the fault. Returns nothing if it is never repaired. */
  begin(site: Site, leader: Host): Promise<Repair | undefined>
}

/** By the name of the tape, which starts with that of an engine of the test bed and a dot. */
export type Situations = Readonly<Record<string, Situation>>

/** The culprit where another session holds a lock. */
export const HELD_LOCK = /\b(b?lock(s|ed|ing)?|idle in (a )?transaction)\b/i

export async function runOn(db: Database, member: string, statements: readonly string[]): Promise<void> {
  for (const statement of statements) await db.query(member, statement)
}

/** Statements of the administrator, on the leader unless a member is named. */
export const statements =
  (fault: readonly string[], repair: readonly string[], member?: string): Situation['begin'] =>
  async ({ db }, leader) => {
    await runOn(db, member ?? leader.name, fault)
    return () => runOn(db, member ?? leader.name, repair)
  }

/** Shell scripts that run in the leader's data volume, each while its service is stopped. */
export const restartAfter =
  (fault: string, repair: string): Situation['begin'] =>
  async ({ db: { engine } }, leader) => {
    async function restart(script: string): Promise<void> {
      await leader.stop(engine.service)
      await leader.run(script)
      await leader.start(engine.service)
    }
    await restart(fault)
    return () => restart(repair)
  }
