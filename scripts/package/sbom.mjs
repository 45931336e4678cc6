// The software bill of materials, in CycloneDX. Libraries are bundled, so npm cannot list them.
export const SBOM = 'sbom.cdx.json'

/** The heading that Vite writes into licences.md for each package: `## NAME - VERSION (LICENCE)`. */
const HEADING = /^## ((?:@[\w.-]+\/)?[\w.-]+) - (\d+\.\d+\.\d\S*)(?: \((.+)\))?$/gm

function componentOf({ name, version, license }) {
  const purl = `pkg:npm/${name.replace('@', '%40')}@${encodeURIComponent(version)}`
  return {
    type: 'library',
    'bom-ref': purl,
    name,
    version,
    purl,
    ...(license && { licenses: [{ expression: license }] }),
  }
}

/** `beside` has the versions, by name, of the packages that ship unbundled. The same input gives the same text. */
export function sbomOf({ name, version }, licences, beside) {
  const packages = [
    ...Object.entries(beside).map((entry) => ({ name: entry[0], version: entry[1] })),
    ...[...licences.matchAll(HEADING)].map((match) => ({ name: match[1], version: match[2], license: match[3] })),
  ]
  const byPurl = new Map(packages.map(componentOf).map((each) => [each.purl, each]))
  const components = [...byPurl.keys()].sort().map((purl) => byPurl.get(purl))
  const metadata = { component: { type: 'application', name, version } }
  return `${JSON.stringify({ bomFormat: 'CycloneDX', specVersion: '1.5', version: 1, metadata, components }, null, 2)}\n`
}
