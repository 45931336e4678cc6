/** What the bed needs to know of an engine. */
import { randomBytes, randomUUID } from 'node:crypto'
import type { Socket } from 'node:net'
import path from 'node:path'
import type { Service } from '#contract/operation-settings'
import { built } from '../integration/support/built'
import type { Database } from './database'
import type { Host } from './host'

/** The first starts as the primary. */
export const MEMBERS = ['n1', 'n2', 'n3'] as const
/** Of every login. */
export const PASSWORD = 'bed-sesame'
/** 256 KiB of letters and digits. */
export const BULK = randomBytes(128 * 1_024).toString('hex')

/** Returns rows separated by newlines and columns by tabs, or JSON where the engine has documents. */
export type Query = (statement: string) => Promise<string>
/** Further lines for a member's option file, or further flags where it has none. */
export type Settings = (member: string) => readonly string[]

export interface Engine {
  readonly name: string
  /** For applications. */
  readonly port: number
  /** Where Quorate polls a member, if that is another port. */
  readonly apiPort?: number
  /** What host commands stop and start. */
  readonly service: string
  readonly serviceOptions?: Pick<Service, 'pgdata' | 'dataDir' | 'binDir' | 'configFile' | 'logFiles'>
  /** Besides the members. */
  readonly hosts?: readonly string[]
  /** The store that it starts on the members' own hosts. */
  readonly store?: Engine
  readonly users: {
    readonly monitor?: string
    readonly database?: string
    readonly operator?: string
    readonly replication?: string
  }
  isInstalled(): boolean
  /** What Quorate calls a member, if neither its host nor its address. */
  otherNames?(member: string): string[]
  /** As for `quorate cluster attach`. */
  address(db: Database): string
  /** Resolves once the other members follow the first. */
  start(db: Database, settings: Settings): Promise<void>
  logIn(socket: Socket, as: 'admin' | 'app'): Promise<Query>
  /** Returns the member at the other end, and whether it claims to be the primary. */
  identify(query: Query, db: Database): Promise<{ readonly member: string; readonly isPrimary: boolean }>
  /** Returns the primary that a member's sentinel names. The usual client of other engines tries each member. */
  lookUp?(db: Database, member: string, from: Host): Promise<string>
  write(query: Query, key: string): Promise<unknown>
  keys(query: Query): Promise<string[]>
  /** Returns the token that Quorate polls with, where it has no user. */
  monitorToken?(db: Database): string
  /** Settings that limit a member to at most 100 connections. Without them, its limit is that of open files. */
  readonly connectionLimit?: readonly string[]
  /** Writes `BULK` under a new key, as the administrator. It makes a bulk load, and uses up preallocated files. */
  writeBulk(query: Query, key: string): Promise<unknown>
  /** One statement that writes for 20 s before it commits. */
  readonly longWrite?: string
  /** The statements that take and release a lock for which `write` waits. */
  readonly lock?: readonly [take: string, release: string]
  /** Takes one backup in the usual way, and discards it. */
  backUp?(db: Database): Promise<unknown>
  /** Makes n3 apply changes an hour late. */
  readonly delayReplica?: ((db: Database) => Promise<unknown>) | undefined
}

/** Returns a function that copies `folder` to a host's volume, or `to` there. `create` makes it, once in this process. */
export function template(
  folder: string,
  create: (host: Host) => Promise<unknown>,
): (host: Host, to?: string) => Promise<void> {
  const original = path.join(built.directory, randomUUID())
  let created: Promise<unknown> | undefined
  return async (host, to = folder) => {
    await (created ??= create(host).then(() => host.run(`mv ${folder} ${original}`)))
    await host.run(`cp -a ${original} ${to}`)
  }
}
