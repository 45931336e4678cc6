/**
 * The secrets of pasted texts, from the moment they are recognised until a cluster is attached. The window knows only
 * their ids.
 */
import { randomBytes } from 'node:crypto'
import type { Target } from '../../../contract/engines'
import type { SecretStore } from '../../../contract/ports'
import { fail, ok, type Result } from '../../../core/base'

interface Secrets {
  /** What the masks of the text cover. */
  readonly secrets: readonly string[]
  /** Null if none of them is the password of the cluster. */
  readonly password: string | null
}

const TEXTS_MAX = 32
const HELD_FOR_MS = 60 * 60_000

export class HeldSecrets {
  readonly #store: SecretStore
  /** Each is sealed by the system's secret store, if there is one. Nothing of this is written to disk. */
  readonly #held = new Map<string, string | Secrets>()

  constructor(store: SecretStore) {
    this.#store = store
  }

  async hold(secrets: Secrets): Promise<string> {
    const id = randomBytes(16).toString('hex')
    this.#held.set(id, (await this.#store.seal(JSON.stringify(secrets))) ?? secrets)
    for (const oldest of [...this.#held.keys()].slice(0, -TEXTS_MAX)) this.drop(oldest)
    setTimeout(() => {
      this.drop(id)
    }, HELD_FOR_MS).unref()
    return id
  }

  /** Null if they are no longer held. */
  async open(id: string | undefined): Promise<Secrets | null> {
    const held = this.#held.get(id ?? '') ?? null
    return typeof held === 'string'
      ? (JSON.parse((await this.#store.unseal(held).catch(() => null)) ?? 'null') as Secrets | null)
      : held
  }

  drop(id: string | undefined): void {
    this.#held.delete(id ?? '')
  }

  /** Uses the whole target. If that succeeds, the cluster keeps the password from then on. */
  async spend<Outcome extends Result<unknown>>(
    target: Target,
    id: string | undefined,
    use: (whole: Target) => Promise<Outcome>,
  ): Promise<Outcome | Result<never, 'auth-failed'>> {
    const whole = await this.complete(target, id)
    const outcome = whole.ok ? await use(whole.value) : whole
    if (outcome.ok) this.drop(id)
    return outcome
  }

  /** The target with the password that is held for it. */
  async complete(target: Target, id: string | undefined): Promise<Result<Target, 'auth-failed'>> {
    if (id === undefined || target.auth === null) return ok(target)
    const password = (await this.open(id))?.password ?? null
    return password === null
      ? fail('auth-failed', 'The pasted password is no longer held.', 'Enter it again.')
      : ok({ ...target, auth: { ...target.auth, password } })
  }
}
