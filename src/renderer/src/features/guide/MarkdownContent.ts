/** Renders Markdown tokens as elements. No HTML is parsed, which Trusted Types would forbid. */
import type { MarkedToken, Token, Tokens } from 'marked'
import { h, type FunctionalComponent, type VNodeChild } from 'vue'
import { RouterLink } from 'vue-router'
import { CopyButton } from '../../ui'
import { anchorOf, resolveLink } from './manual'

function render(tokens: readonly Token[], page: string, language?: string): VNodeChild[] {
  const children = (parent: { readonly tokens: readonly Token[] }): VNodeChild[] =>
    render(parent.tokens, page, language)
  const row = (tag: 'th' | 'td', cells: readonly Tokens.TableCell[]): VNodeChild =>
    h(
      'tr',
      cells.map((cell) => h(tag, children(cell))),
    )

  return (tokens as readonly MarkedToken[]).map((token) => {
    switch (token.type) {
      case 'heading':
        return h(`h${token.depth}`, { 'data-anchor': `#${anchorOf(token.text)}`, tabindex: -1 }, children(token))
      case 'paragraph':
        return h('p', children(token))
      case 'strong':
      case 'em':
      case 'del':
      case 'blockquote':
        return h(token.type, children(token))
      case 'list':
        return h(token.ordered ? 'ol' : 'ul', render(token.items, page, language))
      case 'list_item':
        return h('li', children(token))
      case 'table':
        return h('table', [
          h('thead', [row('th', token.header)]),
          h(
            'tbody',
            token.rows.map((cells) => row('td', cells)),
          ),
        ])
      case 'code':
        return h('div', { class: 'code' }, [h('pre', token.text), h(CopyButton, { text: token.text, bare: true })])
      case 'codespan':
        return h('code', token.text)
      case 'link': {
        const link = resolveLink(page, token.href, language)
        if (link === null) return children(token)
        const to = { name: 'guide', params: { page: link.page }, hash: link.hash }
        return h(RouterLink, { to }, () => children(token))
      }
      case 'text':
        return token.tokens === undefined ? token.text : render(token.tokens, page, language)
      case 'escape':
        return token.text
      case 'br':
      case 'hr':
        return h(token.type)
      // Pictures are not bundled.
      case 'image':
      case 'html':
      case 'checkbox':
      case 'def':
      case 'space':
        return null
    }
  })
}

export const MarkdownContent: FunctionalComponent<{ tokens: readonly Token[]; page: string; language?: string }> = ({
  tokens,
  page,
  language,
}) => render(tokens, page, language)
