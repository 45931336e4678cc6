/** The generated parts of the HTTP API's reference. */
import { roleOf } from '../../src/contract/access'
import { openApiDocument } from '../../src/main/serve/api/openapi'
import { accessOfRoute, ROUTES } from '../../src/main/serve/api/routes'

export const openApiFile = (): string =>
  `${JSON.stringify(openApiDocument('https://ops.example:8443/api/v1'), null, 2)}\n`

/** Replaces the table of routes in the page. */
export function withRoutes(page: string): string {
  const rows = ROUTES.filter(({ path }) => !path.startsWith('/resources/')).map((route) => {
    const fields = Object.keys(route.body ?? {}).map((name) => `\`${name}\``)
    const cells = [`\`${route.method} ${route.path}\``, roleOf(accessOfRoute(route)), route.status ?? 200]
    return `| ${[...cells, route.summary, fields.join(', ')].join(' | ')} |`
  })
  const table = ['| Route | Role | Status | Result or effect | Body |', '| --- | --- | --- | --- | --- |', ...rows]
  return page.replace(/(?<=<!-- routes -->\n).*(?=<!-- end -->)/s, () => `\n${table.join('\n')}\n\n`)
}
