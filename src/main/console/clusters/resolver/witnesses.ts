/** What the proxies' own checks say of the members. */
import type { OutsideEvidence } from '#core/observe'

export type ProxyStatus = NonNullable<OutsideEvidence['proxyStatus']>

const LIFETIME_MS = 5_000

export class Witnesses {
  /** By route. */
  readonly #reports = new Map<string, { readonly status: ProxyStatus; readonly atMs: number }>()

  report(route: string, status: ProxyStatus, atMs: number): void {
    this.#reports.set(route, { status, atMs })
  }

  /** A member that any proxy reaches is up. */
  statusAt(nowMs: number): ProxyStatus {
    for (const [route, { atMs }] of this.#reports) if (Math.abs(nowMs - atMs) > LIFETIME_MS) this.#reports.delete(route)
    const all = [...this.#reports.values()].flatMap(({ status }) => Object.entries(status))
    return Object.fromEntries([...all, ...all.filter(([, status]) => status === 'up')])
  }
}
