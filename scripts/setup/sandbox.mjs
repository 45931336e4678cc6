// Whether Chromium's sandbox works here, and the narrowest change that would make it work.
import { readFileSync, realpathSync, statSync } from 'node:fs'
import path from 'node:path'
import { SetupFailure } from './failure.mjs'
import { isRoot } from './launch.mjs'
import { inRoot } from './places.mjs'
import { run } from './run.mjs'

const PROBE_TIMEOUT_MS = 20_000
const SETUID = 0o4000
const APPARMOR_RESTRICTION = '/proc/sys/kernel/apparmor_restrict_unprivileged_userns'
const PROFILE = 'quorate-checkout'
/** Chromium's last words name its sandbox, or the source file in which it failed to set that up. */
const SANDBOX_FAILURE = /FATAL.*(sandbox|zygote|namespace|credentials)/i
const PACKAGE = 'Or install the .deb that npm run package builds, which does that for its own copy.'

const quoted = (word) => `'${word.replaceAll("'", String.raw`'\''`)}'`

function isRestrictedByAppArmor() {
  try {
    return readFileSync(APPARMOR_RESTRICTION, 'utf8').trim() === '1'
  } catch {
    return false
  }
}

function isSetuidRoot(file) {
  const stat = statSync(file, { throwIfNoEntry: false })
  return stat?.uid === 0 && (stat.mode & SETUID) !== 0
}

/** The sandbox needs either user namespaces or a helper that is setuid root. */
export function sandboxFailure({ executable, dist }, isRestricted) {
  if (isRestricted) {
    const pattern = executable.replace(/["\\*?[\]{}^]/g, '\\$&')
    const profile = `abi <abi/4.0>, profile ${PROFILE} "${pattern}" flags=(unconfined) { userns, }`
    const file = `/etc/apparmor.d/${PROFILE}`
    return new SetupFailure(
      "Chromium's sandbox cannot start, because AppArmor allows user namespaces only to programs with a profile.",
      `give this one program a profile.
    printf '%s\\n' ${quoted(profile)} | sudo tee ${file}
    sudo apparmor_parser --replace ${file}
  ${PACKAGE}`,
    )
  }
  const helper = path.join(dist, 'chrome-sandbox')
  if (isSetuidRoot(helper))
    return new SetupFailure(
      "Chromium's sandbox cannot start, because neither you nor its setuid helper may create namespaces here.",
      'start Quorate outside any container, and keep Electron on a file system without nosuid.',
    )
  return new SetupFailure(
    "Chromium's sandbox cannot start, because you may not create user namespaces here.",
    `make the sandbox's helper setuid root.
    sudo chown root ${quoted(helper)}
    sudo chmod 4755 ${quoted(helper)}
  ${PACKAGE}`,
  )
}

/**
 * Asks Electron itself, with an app that exits at once: AppArmor decides by the program's path, so no other program
 * can tell. Root has no sandbox anywhere, and is left to the caller.
 */
export async function requireSandbox({ executable, dist }) {
  if (process.platform !== 'linux' || isRoot()) return
  const args = ['--ozone-platform=headless', inRoot('scripts', 'setup', 'empty-app.mjs')]
  const { code, text } = await run(executable, args, { timeoutMs: PROBE_TIMEOUT_MS })
  if (code !== 0 && SANDBOX_FAILURE.test(text))
    throw sandboxFailure({ executable: realpathSync(executable), dist }, isRestrictedByAppArmor())
}
