/** Stored passwords: the passphrase that may protect them, and those that cannot be read. */
import * as v from 'valibot'
import { bySurface, fail, t } from '#core/base'
import { ADMIN_VIEW, call, notForwarded } from './define'
import { marked } from './marks'

export const PASSPHRASE_CHARACTERS_MIN = 8

export const LOCKED = fail(
  'locked',
  t`The saved passwords are locked.`,
  bySurface(
    t`Unlock them with \`quorate unlock\` while the console runs, or in its window.`,
    t`Select Unlock, and enter the passphrase.`,
  ),
)

export interface MissingSecrets {
  /** The kind of resource. */
  readonly kind: string
  readonly id: string
  readonly name: string
  /** In the resource's spec, joined by dots. */
  readonly keys: readonly string[]
}

const withPassphrase = v.object({ passphrase: marked(v.pipe(v.string(), v.maxLength(1_024)), 'secret') })

export const secretsContract = notForwarded({
  'secrets.missing': call<readonly MissingSecrets[]>('admin', ADMIN_VIEW)(v.object({}), []),
  /** While the store is locked, this gives up the secrets under the former passphrase. */
  'secrets.setPassphrase': call<null>('admin', { scope: 'console' })(withPassphrase, []),
  'secrets.unlock': call<null>('admin', { scope: 'console' })(withPassphrase, []),
})
