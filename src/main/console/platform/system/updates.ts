/**
 * Checks for a newer version, if the user has enabled that, and raises a notice. Downloads and installs nothing (ADR
 * 25).
 */
import * as v from 'valibot'
import type { Settings } from '#contract/system'
import { readBody, send } from '#main/outgoing'
import type { Notices } from './notices'

const LIMITS = { everyMs: 24 * 3_600_000, timeoutMs: 30_000, bytesMax: 64 * 1024, linkCharactersMax: 2_048 } as const
const NOTICE = 'update'

const releaseSchema = v.object({
  version: v.pipe(v.string(), v.regex(/^\d{1,9}\.\d{1,9}\.\d{1,9}$/)),
  url: v.pipe(v.string(), v.maxLength(LIMITS.linkCharactersMax), v.regex(/^https:\/\/[\w.:-]+(\/[!-~]*)?$/)),
})

/** A release is also newer than its own prereleases, such as 1.2.0-rc.1. */
function isNewer(release: string, running: string): boolean {
  const [numbers = '', preview] = running.split('-')
  const order = release.localeCompare(numbers, 'en', { numeric: true })
  return order > 0 || (order === 0 && preview !== undefined)
}

async function readRelease(address: string, stop: AbortSignal): Promise<v.InferOutput<typeof releaseSchema>> {
  const request = { timeoutMs: LIMITS.timeoutMs, signal: stop }
  const content = await send(new URL(address), request, (response) => readBody(response, LIMITS.bytesMax))
  return v.parse(releaseSchema, JSON.parse(content.toString()))
}

export class UpdateChecker {
  private readonly version: string
  private readonly notices: Notices
  private address = ''
  private stop = new AbortController()
  private timer: NodeJS.Timeout | undefined

  constructor(version: string, notices: Notices) {
    this.version = version
    this.notices = notices
  }

  /** Checks now and then daily. Does nothing if the URL is unchanged. Never rejects. */
  async applySettings({ updatesUrl }: Pick<Settings, 'updatesUrl'>): Promise<void> {
    if (updatesUrl === this.address) return
    this.close()
    this.notices.withdraw(NOTICE)
    this.address = updatesUrl
    if (updatesUrl === '') return
    this.stop = new AbortController()
    this.timer = setInterval(() => void this.check(), LIMITS.everyMs).unref()
    await this.check()
  }

  close(): void {
    clearInterval(this.timer)
    this.stop.abort()
  }

  private async check(): Promise<void> {
    const {
      address,
      notices,
      stop: { signal },
    } = this
    const release = await readRelease(address, signal).catch(() => null)
    if (signal.aborted) return
    if (release === null) notices.raise(NOTICE, 'info', 'notice.update-unknown', { address })
    else if (isNewer(release.version, this.version))
      notices.raise(NOTICE, 'info', 'notice.update', {
        version: release.version,
        running: this.version,
        link: release.url,
      })
    else notices.withdraw(NOTICE)
  }
}
