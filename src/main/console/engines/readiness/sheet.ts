/** What was read from one member. Secrets are redacted as they are entered. */
import { createHmac, randomBytes } from 'node:crypto'
import {
  errorText,
  localize,
  mapText,
  oneLine,
  redactMessage,
  redactParameter,
  redactSecrets,
  truncate,
  type Localized,
  type Text,
  type Translations,
} from '#core/base'
import type { PresentedCertificate } from '../connection/certificate'
import { isDenial } from '../connection/denial'
import type { Listing } from './catalog'
import { withoutChecksum } from './withheld'

export interface Setting {
  /** Empty if it is not set. */
  readonly value: string
  /** Stands for the value in comparisons, if that is redacted or cut. It means nothing outside this process. */
  readonly digest?: string
  readonly origin?: string
  /** The value after a restart, if that is another; `?` if it is unknown which. */
  readonly saved?: string
  /** A change needs a restart. */
  readonly isStatic?: boolean
}

/** Something that could not be read. */
export interface Gap extends Localized<'reason'> {
  readonly code: string
  readonly title: Translations
  readonly grant: string | null
  readonly reason: string
  /** It is the bulk of the member's settings. */
  readonly isUnread?: true
  readonly isDenied?: true
}

const KEY = randomBytes(32)
const LIMITS = { settings: 4_096, name: 128, value: 4_096, reason: 300 }
const UNSET: Setting = { value: '' }

export const identityOf = ({ value, digest }: Setting): string => digest ?? value

export const reasonOf = (error: unknown): Text =>
  mapText(errorText(error), (each) => oneLine(redactMessage(truncate(each, LIMITS.reason))))

const shown = (name: string, raw: string): string =>
  redactParameter(name, truncate(withoutChecksum(raw), LIMITS.value)).replace(/\p{Cc}/gu, ' ')

export const digestOf = (raw: string): string => createHmac('sha256', KEY).update(raw).digest('base64')

export class Sheet {
  /** These are compared between members, and over time. */
  readonly settings = new Map<string, Setting>()
  /** State that only checks look at. */
  readonly facts = new Map<string, string>()
  readonly gaps: Gap[] = []
  /** Every setting with one of these prefixes was read, so a missing one is not set. */
  readonly prefixes: string[] = []
  /** Roles, grants and schema, by listing. All members share them. */
  readonly catalog = new Map<string, Listing>()
  /** By administrative command: a number that rises whenever the member runs it. */
  readonly commands = new Map<string, number>()
  /** What the member presented to the connection that has read it. */
  certificate: PresentedCertificate | undefined
  readonly #denied: readonly Gap[]

  /** What was denied in `earlier` is not asked again: denials fill logs, and can lock an account. */
  constructor(earlier: readonly Gap[] = []) {
    this.#denied = earlier.filter(({ isDenied }) => isDenied)
  }

  /** Undefined if it is unknown. */
  setting(name: string): Setting | undefined {
    return this.settings.get(name) ?? (this.prefixes.some((each) => name.startsWith(each)) ? UNSET : undefined)
  }

  /** `visible` replaces a value whose secrets only the driver can find. */
  set(name: string, raw: string, about: Pick<Setting, 'origin' | 'isStatic'> = {}, visible = raw): void {
    if (this.settings.size >= LIMITS.settings) return
    const value = shown(name, visible)
    const digest = value !== raw && { digest: digestOf(raw) }
    this.settings.set(name.slice(0, LIMITS.name).replace(/[\s\p{Cc}]/gu, '_'), { ...about, value, ...digest })
  }

  /** Enters the leaves of a document under dotted names. */
  setAll(name: string, value: unknown): void {
    if (value === null || value === undefined || name.length > LIMITS.name) return
    if (Array.isArray(value))
      this.set(
        name,
        JSON.stringify(value, (_, each: unknown) => (typeof each === 'bigint' ? Number(each) : each)),
      )
    else if (typeof value !== 'object' || '_bsontype' in value) this.set(name, (value as string).toString())
    else for (const [key, each] of Object.entries(value)) this.setAll(name === '' ? key : `${name}.${key}`, each)
  }

  setSaved(name: string, raw: string): void {
    const setting = this.setting(name)
    if (setting) this.settings.set(name, { ...setting, saved: shown(name, raw) })
  }

  note(name: string, value: string | number | boolean): void {
    this.facts.set(name, oneLine(redactSecrets(truncate(String(value), LIMITS.value))))
  }

  /** Runs a read that may fail alone. */
  async attempt<Value>(about: Omit<Gap, 'reason'>, read: () => Promise<Value>): Promise<Value | undefined> {
    try {
      const denied = this.#denied.find(({ code }) => code === about.code)
      if (denied === undefined) return await read()
      this.gaps.push(denied)
    } catch (error) {
      this.gaps.push({ ...about, ...localize({ reason: reasonOf(error) }), ...(isDenial(error) && { isDenied: true }) })
    }
    return undefined
  }
}
