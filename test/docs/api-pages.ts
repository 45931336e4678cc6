/** The generated parts of the HTTP API's reference. */
import { roleOf } from '#contract/access'
import { openApiDocument } from '#main/serve/api/openapi'
import { accessOfRoute, ROUTES } from '#main/serve/api/routes'

/** One line for each operation and schema. Indented throughout, the file would be three times as large. */
function outlined(value: unknown, indent = ''): string {
  if (indent.length === 6 || typeof value !== 'object' || value === null || Array.isArray(value))
    return JSON.stringify(value)
  const inner = `${indent}  `
  const lines = Object.entries(value).map(([key, each]) => `${inner}${JSON.stringify(key)}: ${outlined(each, inner)}`)
  return `{\n${lines.join(',\n')}\n${indent}}`
}

export const openApiFile = (): string => `${outlined(openApiDocument('https://ops.example:8443/api/v1'))}\n`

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
