/** Builds the image without a registry, and runs it as the Compose example would. Needs root and ROOT_TESTS=1. */
import { execFile } from 'node:child_process'
import { chmodSync, cpSync, existsSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { promisify } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { inRoot, root } from '#scripts/setup/places.mjs'
import { areRootTestsWanted } from '#scripts/setup/unpacked.mjs'
import { minimalDebian } from '#test/bed/docker/debian-root'
import { Servers } from '../../integration/engines/support/servers'

const PATIENCE = { timeout: 60_000, interval: 500 }
/** Runs in new namespaces. Its arguments: the image's root, the data's volume, the configuration, and the command. */
const RUNTIME = `set -e
ip link set lo up
mount --bind "$1" "$1"
mount --bind "$2" "$1/var/lib/quorate"
mount --bind "$2-key" "$1/var/lib/quorate-key"
mount --bind -o ro "$3" "$1/etc/quorate"
mount -t tmpfs tmpfs "$1/tmp"
mount -t proc proc "$1/proc"
mount -t tmpfs tmpfs "$1/dev"
mknod -m 666 "$1/dev/null" c 1 3
mount -o remount,bind,ro "$1"
shift 3
exec "$@"`

const run = async (program: string, ...args: string[]): Promise<string> =>
  (await promisify(execFile)(program, args, { cwd: root })).stdout.trim()

it.runIf(areRootTestsWanted())(
  'serves without root on a read-only root, and keeps its data over a kill',
  { timeout: 900_000 },
  async () => {
    const servers = new Servers('image')
    onTestFinished(() => servers.close(), 120_000)
    const [context, config, volume] = [
      servers.folder('context'),
      servers.folder('config'),
      path.join(servers.directory, 'volume'),
    ]
    const storage = ['--root', servers.folder('storage'), '--runroot', servers.folder('run'), '--storage-driver=vfs']
    const buildah = (...args: string[]) => run('buildah', ...storage, ...args)

    const base = await buildah('from', 'scratch')
    await buildah('copy', base, await minimalDebian(), '/')
    await buildah('copy', base, process.execPath, '/usr/local/bin/node')
    await buildah('commit', '--rm', base, 'localhost/base')
    await run('npm', 'pack', '--silent', '--ignore-scripts=false', '--pack-destination', context)
    const flags = '--isolation=chroot --pull-never --format=docker --build-arg=BASE=localhost/base --tag=quorate'
    await buildah('build', ...flags.split(' '), '--file', inRoot('Containerfile'), context)
    const image = JSON.parse(await buildah('inspect', '--type=image', 'localhost/quorate')).Docker.config
    expect(Object.keys(image.Volumes)).toEqual(['/var/lib/quorate', '/var/lib/quorate-key'])
    const files = await buildah('mount', await buildah('from', '--pull-never', 'localhost/quorate'))

    await run('cp', '-a', path.join(files, 'var/lib/quorate'), volume)
    await run('cp', '-a', path.join(files, 'var/lib/quorate-key'), `${volume}-key`)
    cpSync(inRoot('resources/compose'), config, { recursive: true })
    await run(
      'openssl',
      ...'req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost'.split(' '),
      '-keyout',
      `${config}/tls.key`,
      '-out',
      `${config}/tls.crt`,
    )
    await run('chown', '10001', `${config}/tls.key`)
    chmodSync(config, 0o755)
    const inImage = [
      'chroot',
      `--userspec=${image.User}`,
      files,
      'env',
      '-i',
      'PATH=/usr/local/bin:/usr/bin',
      ...image.Env,
    ]
    const namespaces = ['--mount', '--net', '--pid']
    servers.start('quorate', [
      'unshare',
      ...namespaces,
      '--kill-child',
      'sh',
      '-c',
      RUNTIME,
      'sh',
      files,
      volume,
      config,
      ...inImage,
      ...image.Entrypoint,
      ...image.Cmd,
    ])
    const exec = async (command: string): Promise<string> => {
      const pid = servers.pidOf('quorate')
      const init = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim()
      return run('nsenter', '--target', init, ...namespaces, ...inImage, 'sh', '-c', command)
    }
    const untilHealthy = () =>
      expect
        .poll(
          () => exec(image.Healthcheck.Test[1]).catch((error: Error) => error.message + servers.logOf('quorate')),
          PATIENCE,
        )
        .toBe('ok')

    await untilHealthy()
    expect(await exec('id -u')).toBe('10001')
    await expect(exec('touch /var/tmp/file')).rejects.toThrow('Read-only')
    expect(await exec('curl -fsk https://localhost:8443/')).toContain('<html')
    const [token] = /qrt_\S+/.exec(await exec('quorate token create alice --role admin')) ?? []
    await servers.kill('quorate')
    servers.restart('quorate')
    await untilHealthy()
    expect(
      await exec(`curl -fsk -H 'Authorization: Bearer ${token}' https://localhost:8443/api/v1/clusters`),
    ).toContain('"clusters"')
    expect(servers.logOf('quorate')).not.toContain('"level":"error"')
    expect(existsSync(path.join(volume, 'Quorate/history.db'))).toBe(true)
    expect(existsSync(`${volume}-key/secret.key`)).toBe(true)
  },
)
