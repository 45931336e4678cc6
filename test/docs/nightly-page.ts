/** The generated part of the page on testing. */
import { PARTS } from '#scripts/nightly/parts.mjs'

export function withParts(page: string): string {
  const rows = Object.entries<{ about?: string; engines?: string[] }>(PARTS).map(([name, { about, engines }]) => {
    if (about === undefined) throw new Error(`The nightly part ${name} lacks \`about\`.`)
    return `| \`${name}${engines ? ' [ENTRY]' : ''}\` | ${about} |`
  })
  const table = ['| Part | Runs |', '| --- | --- |', ...rows.sort()]
  return page.replace(/(?<=<!-- parts -->\n).*(?=<!-- end -->)/s, () => `\n${table.join('\n')}\n\n`)
}
