/** What the domain needs of etcd. Keys are relative to the configured prefix, and in ASCII. */

export interface KeyValue {
  readonly key: string
  /** Null in the event of a deletion. */
  readonly value: Buffer | null
  /** Of its last change. */
  readonly revision: number
  readonly lease: string | null
}

/** `revision` is that of the key's last change, or 0 if the key does not exist. */
export interface Comparison {
  readonly key: string
  readonly revision: number
}

/** A null value deletes the key. */
export interface Write {
  readonly key: string
  readonly value: Buffer | null
  readonly lease?: string
}

export interface Transaction {
  readonly when: readonly Comparison[]
  readonly writes: readonly Write[]
  readonly otherwise?: readonly Write[]
}

/** A connection to one member. Each call has a deadline, and throws an error that can be shown. */
export interface Store {
  /** Reads all keys, linearizably. */
  read(): Promise<{ readonly revision: number; readonly entries: readonly KeyValue[] }>
  /** Yields the changes after a revision, in order, until the connection closes. */
  watch(afterRevision: number): AsyncIterable<readonly KeyValue[]>
  transact(transaction: Transaction): Promise<{ readonly succeeded: boolean; readonly revision: number }>
  grant(ttlSeconds: number): Promise<string>
  /** Returns the lease's new time to live in seconds; 0 if it has expired. */
  keepAlive(lease: string): Promise<number>
  revoke(lease: string): Promise<void>
  close(): void
}

export interface StoreSettings {
  /** `host:port`. */
  readonly endpoints: readonly string[]
  /** PEM texts. */
  readonly tls: {
    readonly ca: string | null
    readonly certificate: string | null
    readonly key: string | null
    readonly serverName: string | null
  } | null
  readonly login: { readonly user: string; readonly password: string } | null
  /** Why its password or a certificate cannot be read. The server is then isolated. */
  readonly unavailable?: string
  /** Ends with a slash. */
  readonly prefix: string
}

export type OpenStore = (endpoint: string, settings: StoreSettings) => Promise<Store>
