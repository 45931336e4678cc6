/** Keeps the passwords of new logins in files, which a console without a secret store reads after a restart. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { SCRIPT_PASSWORD, type GrantsPlan, type SetupWishes } from '#contract/setup'
import { english, errorText } from '#core/base'
import { abort, must } from '../outcome'
import { readPassword } from '../password-file'

/** A file that exists is never changed: it supplies the password. */
export async function keepPasswords(
  directory: string,
  logins: GrantsPlan['logins'],
): Promise<NonNullable<SetupWishes['passwords']>> {
  const passwords: NonNullable<SetupWishes['passwords']> = {}
  for (const { role, user, password: generated } of logins) {
    const passwordFile = path.resolve(directory, user)
    try {
      mkdirSync(directory, { recursive: true, mode: 0o700 })
      if (!existsSync(passwordFile))
        writeFileSync(passwordFile, `${generated}\n`, { mode: 0o600, flag: 'wx', flush: true })
    } catch (error) {
      abort(
        'usage',
        `${passwordFile} cannot be written: ${english(errorText(error))}.`,
        'Choose another --password-dir.',
      )
    }
    const password = must(await readPassword(passwordFile)) ?? ''
    if (!SCRIPT_PASSWORD.test(password))
      abort(
        'usage',
        `The password in ${passwordFile} may contain only letters, digits and _.+/=@%,-`,
        'Specify that login with --user, --db-user, `quorate cluster operator` or `quorate cluster canary`.',
      )
    passwords[role] = { password, passwordFile }
  }
  return passwords
}
