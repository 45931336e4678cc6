/** What a round needs to know of an engine, to install it as drawn and to examine it afterwards. */
import type { Database } from '#test/bed/database'
import type { Engine, Settings } from '#test/bed/engine'
import type { Declaration } from '#test/bed/site'
import type { RepairDraw, Traits } from '../draw'

export interface Kit {
  readonly traits: Traits
  /** The data directory, in the data volume. */
  readonly folder: string
  /** The name of a link inside it, and whether that leads to a directory. */
  readonly innerLink: { readonly name: string; readonly isDirectory: boolean }
  engineOf(draw: RepairDraw): Engine
  settingsOf(draw: RepairDraw): Settings
  /** On each member's host, before any server starts. */
  prepare(draw: RepairDraw): string
  /** Once the cluster runs: its replication, and its data. */
  arrange(db: Database, draw: RepairDraw): Promise<void>
  /** Adds what belongs to a full attachment, and returns all clusters of that. */
  attachCompanions?(db: Database, cluster: Declaration): Declaration[]
  /** Makes n1 log or show `PLANTED` secrets, while `read` asks Quorate. */
  expose(db: Database, read: () => Promise<void>): Promise<void>
  /** Returns a text that is the same on members with the same data. */
  digest(db: Database, member: string): Promise<string>
  /** Only without a manager: makes a standby a primary of its own, as for a drill. */
  promote?(db: Database, member: string): Promise<unknown>
  /** Only where a copy can be slow: adds a column to the writers' table. */
  addColumn?(name: string): string
}
