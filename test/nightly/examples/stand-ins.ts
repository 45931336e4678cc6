/** Local images under the names that examples/ uses. They have this machine's programs, not the tags' versions. */
import { currentPrograms } from '#scripts/setup/engines.mjs'
import { mongoshFolder } from '#scripts/setup/mongosh.mjs'
import type { DockerBed } from '#test/bed/docker'

const MONGOSH = `printf 'FROM mongo\\nCOPY top /\\nENV HOME=/data/db\\n' >Dockerfile
install -D ${process.execPath} top/usr/local/bin/node
cp -a ${mongoshFolder()} top/mongosh
ln -s /mongosh/node_modules/.bin/mongosh top/usr/local/bin
mkdir top/etc; echo 'mongosh: { forceDisableTelemetry: true }' >top/etc/mongosh.conf`

/** The daemon has no network. The bed's image has Patroni already, and lacks only the name `python3`. */
const INSTALLERS = `printf 'FROM postgres\\nCOPY apt-get pip /usr/local/bin/\\n' >Dockerfile
printf '#!/bin/sh\\nln -sf /usr/bin/python3.* /usr/bin/python3\\n' >apt-get
echo '#!/bin/sh' >pip; chmod +x apt-get pip`

/** By an image's name without its tag, a script that makes the image `$image`. */
const SCRIPTS: Readonly<Record<string, string>> = {
  redis: 'docker tag redis $image',
  postgres: `${INSTALLERS}\ndocker build --tag $image .`,
  mongo: `${MONGOSH}\ndocker build --tag $image .`,
  // Like the real one, it has no shell.
  'quay.io/coreos/etcd': `tar -cC ${currentPrograms('etcd')} --transform 's,^,usr/local/bin/,' etcd |
    docker import --change 'CMD ["/usr/local/bin/etcd"]' --change 'EXPOSE 2379 2380' - $image`,
}

/** Makes every image that these Compose files and Dockerfiles name. Rejects one that is not pinned to a version. */
export async function buildStandIns({ host, bed }: DockerBed, text: string): Promise<void> {
  const images = Array.from(text.matchAll(/(?:image:|^FROM)(?: &\w+)? (\w\S*)/gm), ([, image = '']) => image)
  for (const image of new Set(images)) {
    const script = SCRIPTS[image.replace(/:v?\d+\.\d+.*/, '')]
    if (script === undefined || !image.includes(':')) throw new Error(`There is no stand-in for ${image}.`)
    await host.run(`image=${image}; cd $(mktemp -d -p ${bed.directory})\n${script}`)
  }
}
