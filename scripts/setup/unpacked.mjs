// Debian's container runtimes for the tests that need root. They are unpacked, not installed, so that no service
// starts.
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs'
import path from 'node:path'
import { cacheDirectory } from './places.mjs'
import { run } from './run.mjs'
import { say, withProgress } from './say.mjs'

const DOWNLOAD_TIMEOUT_MS = 600_000
const PACKAGES = ['containerd', 'runc', 'containernetworking-plugins', 'busybox-static', 'docker.io']
/** Docker's embedded DNS server needs iptables. */
export const DOCKER_PACKAGES = [
  'docker.io',
  'containerd',
  'runc',
  'busybox-static',
  'iptables',
  'libip4tc2',
  'libip6tc2',
  'libnetfilter-conntrack3',
  'libnfnetlink0',
]

const folderOf = (name) => path.join(cacheDirectory(), 'debian', name)

/** Tests that start container runtimes run only for root, and only on request. */
export const areRootTestsWanted = () => process.env.ROOT_TESTS === '1' && process.getuid?.() === 0

/** The folder that stands for `/` in a package's paths; null if the package is not unpacked. */
export const unpackedRoot = (name) => (existsSync(folderOf(name)) ? folderOf(name) : null)

async function unpack(name) {
  mkdirSync(path.dirname(folderOf(name)), { recursive: true })
  const cwd = mkdtempSync(`${folderOf(name)}-`)
  try {
    const download = await run('apt-get', ['-q', 'download', name], { cwd, timeoutMs: DOWNLOAD_TIMEOUT_MS })
    if (download.code !== 0) return download
    const result = await run('dpkg', ['-x', readdirSync(cwd)[0], 'root'], { cwd })
    if (result.code === 0 && unpackedRoot(name) === null) renameSync(path.join(cwd, 'root'), folderOf(name))
    return result
  } finally {
    rmSync(cwd, { recursive: true, force: true })
  }
}

/** Unpacks what is missing, if the tests that need root are wanted. */
export async function ensureContainerRuntimes() {
  if (!areRootTestsWanted())
    return say.note('SKIPPED: the tests with kubelets and Docker Swarm, which need root and ROOT_TESTS=1.')
  await ensureUnpacked(PACKAGES)
}

export async function ensureUnpacked(names) {
  for (const name of names.filter((one) => unpackedRoot(one) === null)) {
    const { code, text } = await withProgress(`Unpacking Debian's ${name}`, () => unpack(name))
    if (code !== 0) say.note(`${name} was not unpacked: ${text.trim().split('\n').at(-1)}`)
  }
}
