#!/usr/bin/env node
// The part of fpm that electron-builder uses for a .deb, around dpkg-deb: fpm itself is a download.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  chmodSync,
  cpSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import os from 'node:os'
import path from 'node:path'
import { parseArgs } from 'node:util'

const TEXTS = [
  'name',
  'version',
  'iteration',
  'architecture',
  'maintainer',
  'vendor',
  'url',
  'license',
  'category',
  'description',
  'package',
  'log',
  'after-install',
  'after-remove',
  'deb-priority',
  'deb-compression',
  'deb-compression-level',
]
const list = { type: 'string', multiple: true, default: [] }
const { values: given, positionals: mappings } = parseArgs({
  allowPositionals: true,
  options: {
    ...Object.fromEntries(TEXTS.map((name) => [name, { type: 'string' }])),
    source: { type: 'string', short: 's' },
    target: { type: 'string', short: 't' },
    force: { type: 'boolean' },
    debug: { type: 'boolean' },
    depends: { ...list, short: 'd' },
    'deb-recommends': list,
  },
})
if (given.target !== 'deb') throw new Error(`Only fpm itself builds ${given.target}.`)

const entriesOf = (folder) =>
  readdirSync(folder, { recursive: true })
    .sort()
    .map((name) => ({ name, stat: lstatSync(path.join(folder, name)) }))

function control(files) {
  const fields = {
    Package: given.name,
    Version: [given.version, given.iteration].filter(Boolean).join('-'),
    Architecture: given.architecture,
    Maintainer: given.maintainer,
    'Installed-Size': files.reduce((sum, { stat }) => sum + Math.ceil(stat.size / 1024), 0),
    Depends: given.depends.join(', '),
    Recommends: given['deb-recommends'].join(', '),
    Section: given.category,
    Priority: given['deb-priority'],
    Homepage: given.url,
    Description: given.description,
  }
  return Object.entries(fields)
    .filter(([, value]) => value)
    .map(([name, value]) => `${name}: ${value}\n`)
    .join('')
}

process.umask(0o022)
const tree = mkdtempSync(path.join(os.tmpdir(), 'quorate-deb-'))
const inTree = (...parts) => path.join(tree, ...parts)
try {
  for (const mapping of mappings) {
    const at = mapping.lastIndexOf('=')
    cpSync(mapping.slice(0, at), inTree(mapping.slice(at + 1)), { recursive: true, verbatimSymlinks: true })
  }
  const entries = entriesOf(tree).filter(({ stat }) => !stat.isSymbolicLink())
  // Whatever the modes of the checkout: everybody reads, and only root writes.
  for (const { name, stat } of entries) chmodSync(inTree(name), stat.mode & 0o100 ? 0o755 : 0o644)
  chmodSync(tree, 0o755)
  const files = entries.filter(({ stat }) => stat.isFile())
  mkdirSync(inTree('DEBIAN'))
  writeFileSync(inTree('DEBIAN', 'control'), control(files))
  writeFileSync(
    inTree('DEBIAN', 'md5sums'),
    files
      .map(
        ({ name }) =>
          `${createHash('md5')
            .update(readFileSync(inTree(name)))
            .digest('hex')}  ${name}\n`,
      )
      .join(''),
  )
  writeFileSync(inTree('DEBIAN', 'postinst'), readFileSync(given['after-install']), { mode: 0o755 })
  writeFileSync(inTree('DEBIAN', 'postrm'), readFileSync(given['after-remove']), { mode: 0o755 })
  const { 'deb-compression': compression, 'deb-compression-level': level } = given
  const packing = [
    `-Z${{ gz: 'gzip', zst: 'zstd' }[compression] ?? compression}`,
    ...(level === undefined ? [] : [`-z${level}`]),
  ]
  execFileSync('dpkg-deb', ['--root-owner-group', ...packing, '--build', tree, given.package], { stdio: 'inherit' })
} finally {
  rmSync(tree, { recursive: true, force: true })
}
