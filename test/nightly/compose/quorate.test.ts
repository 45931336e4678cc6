/** Builds the Containerfile on the bed's daemon, and follows the guide with resources/compose. */
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { root } from '#scripts/setup/places.mjs'
import { canRunDocker, DockerBed } from '#test/bed/docker'
import { minimalDebian } from '#test/bed/docker/debian-root'
import { LONG } from './story'

test.runIf(canRunDocker())('resources/compose serves, and keeps its data through a recreation', LONG, async () => {
  await using docker = await DockerBed.start()
  const { directory } = docker.bed
  const run = (script: string): Promise<string> => docker.host.run(script)
  // The daemon has no network, so the base has the Containerfile's packages already, and no sources.
  const [base] = await Promise.all([
    minimalDebian('ca-certificates', 'curl', 'tini'),
    promisify(execFile)('npm', ['pack', '--silent', '--ignore-scripts=false', '--pack-destination', directory], {
      cwd: root,
    }),
  ])
  await run(`install -D ${process.execPath} node/usr/local/bin/node
    tar -c --exclude=./etc/apt/sources.list --exclude='./var/cache/apt/*.deb' -C node usr/local/bin/node -C ${base} . | docker import - base
    mkdir dist; cp ${directory}/quorate-*.tgz dist
    docker build --network none --build-arg BASE=base --file ${root}/Containerfile --tag quorate dist
    cp -r ${root}/resources/compose own; cd own
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost -keyout tls.key -out tls.crt
    chown 10001 tls.key`)
  const compose = (words: string): Promise<string> =>
    run(`cd own; docker-compose ${words} || { docker-compose logs; exit 1; }`)
  const get = (words: string): Promise<string> => run(`curl -fsS --cacert own/tls.crt ${words}`)

  await compose('up --detach --wait')
  expect(await get('https://localhost:8443/')).toContain('<html')
  const [token] = /qrt_\S+/.exec(await compose('exec -T quorate quorate token create alice --role admin')) ?? []
  await compose('up --detach --force-recreate')
  await expect
    .poll(() => get(`-H 'Authorization: Bearer ${token}' https://localhost:8443/api/v1/clusters`), {
      timeout: 60_000,
      interval: 500,
    })
    .toContain('"clusters"')
  expect(await compose('logs')).not.toContain('"level":"error"')
})
