// npm's `prepare`: builds the bundles before npm packs this folder, for `npm pack` and for an install from git.
import './setup/supported-node.mjs'
import { existsSync, mkdirSync, realpathSync, unlinkSync } from 'node:fs'
import path from 'node:path'
import { ensureDependencies } from './setup/dependencies.mjs'
import { runStep } from './setup/failure.mjs'
import { root } from './setup/places.mjs'

/**
 * `npm install --global GIT-URL` passes --global on to the install in its temporary clone, which replaces the target
 * folder with a link to that clone. npm would unpack through the link and then delete the clone, so the folder is
 * restored. Dependencies are safe because npm unpacks a package with `bundleDependencies` before all others.
 */
function restoreGlobalFolder({
  npm_config_global,
  npm_config_location,
  npm_config_global_prefix: prefix,
  npm_package_resolved,
}) {
  const isGlobal = npm_config_global === 'true' || npm_config_location === 'global'
  // A link that the user asked for is resolved as `file:…`; a folder that is being packed, as its path.
  if (!isGlobal || !path.isAbsolute(npm_package_resolved)) return
  const target = path.join(prefix, process.platform === 'win32' ? '' : 'lib', 'node_modules', 'quorate')
  if (!existsSync(target) || target === root || realpathSync(target) !== root) return
  unlinkSync(target)
  mkdirSync(target)
}

// npm also runs this after `npm ci` and `npm install` in the checkout, without this variable. Those build nothing.
if (process.env.npm_package_resolved === undefined) process.exit(0)
// Standard output belongs to npm, which prints the tarball's name there.
console.log = console.error

await runStep(async () => {
  await ensureDependencies()
  const { buildApp } = await import('./build.mjs')
  await buildApp()
  restoreGlobalFolder(process.env)
})
