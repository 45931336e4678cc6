/** Holds the secrets found in pasted text until the cluster is attached. The renderer knows only their ids. */
import { randomBytes } from 'node:crypto'
import type { Target } from '#contract/engines'
import type { SecretStore } from '#contract/ports'
import { fail, ok, t, type Result } from '#core/base'

interface Secrets {
  /** The values that the masks in the text replace. */
  readonly secrets: readonly string[]
  /** Null if none of the secrets is the cluster's password. */
  readonly password: string | null
}

const ENTRIES_MAX = 32
const TTL_MS = 60 * 60_000

export class PendingSecrets {
  readonly #store: SecretStore
  /** Entries are encrypted by the system's secret store, if there is one. They are never written to disk. */
  readonly #entries = new Map<string, string | Secrets>()

  constructor(store: SecretStore) {
    this.#store = store
  }

  async add(secrets: Secrets): Promise<string> {
    const id = randomBytes(16).toString('hex')
    this.#entries.set(id, (await this.#store.seal(JSON.stringify(secrets))) ?? secrets)
    for (const oldest of [...this.#entries.keys()].slice(0, -ENTRIES_MAX)) this.remove(oldest)
    setTimeout(() => {
      this.remove(id)
    }, TTL_MS).unref()
    return id
  }

  /** Returns null if the entry has expired or was removed. */
  async get(id: string | undefined): Promise<Secrets | null> {
    const entry = this.#entries.get(id ?? '') ?? null
    return typeof entry === 'string'
      ? (JSON.parse((await this.#store.unseal(entry).catch(() => null)) ?? 'null') as Secrets | null)
      : entry
  }

  remove(id: string | undefined): void {
    this.#entries.delete(id ?? '')
  }

  /**
   * Calls `use` with the target and its password. On success the entry is removed, because the cluster holds the
   * password from then on.
   */
  async consume<Outcome extends Result<unknown>>(
    target: Target,
    id: string | undefined,
    use: (resolved: Target) => Promise<Outcome>,
  ): Promise<Outcome | Result<never, 'auth-failed'>> {
    const resolved = await this.withPassword(target, id)
    const outcome = resolved.ok ? await use(resolved.value) : resolved
    if (outcome.ok) this.remove(id)
    return outcome
  }

  /** Returns the target with its pending password filled in. */
  async withPassword(target: Target, id: string | undefined): Promise<Result<Target, 'auth-failed'>> {
    if (id === undefined || target.auth === null) return ok(target)
    const password = (await this.get(id))?.password ?? null
    return password === null
      ? fail('auth-failed', t`The pasted password has expired.`, t`Enter the password again.`)
      : ok({ ...target, auth: { ...target.auth, password } })
  }
}
