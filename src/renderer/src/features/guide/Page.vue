<script setup lang="ts">
/** The manual in the window: the guide's contents beside one page of the guide or the reference. */
import type { Token } from 'marked'
import { nextTick, shallowRef, useTemplateRef, watch } from 'vue'
import { RouterLink, useRoute } from 'vue-router'
import { EmptyState, LoadingState } from '../../ui'
import { locale, tr } from '../../ui/i18n'
import { CONTENTS_PAGE, headingIndexOf, languageOf, loadContents, loadPage, type ContentsGroup } from './manual'
import { MarkdownContent } from './MarkdownContent'

const props = defineProps<{ page?: string }>()
const route = useRoute()
const article = useTemplateRef<HTMLElement>('article')
const nav = useTemplateRef<HTMLElement>('nav')
const contents = shallowRef<readonly ContentsGroup[]>([])
/** `tokens` is null if the page does not exist. */
const shown = shallowRef<{
  readonly page: string
  readonly language: string
  readonly tokens: readonly Token[] | null
} | null>(null)

watch(
  () => [props.page || CONTENTS_PAGE, route.hash, locale.value] as const,
  async ([page, hash, language], _previous, onCleanup) => {
    const superseded = new AbortController()
    onCleanup(() => superseded.abort())
    const [groups, tokens, index] = await Promise.all([
      loadContents(language),
      loadPage(page, language),
      headingIndexOf(page, hash),
    ])
    if (superseded.signal.aborted) return
    contents.value = groups
    shown.value = { page, language: languageOf(page, language), tokens }
    await nextTick()
    nav.value?.querySelector('[aria-current]')?.scrollIntoView({ block: 'nearest' })
    // The focus follows the link, so that the keyboard scrolls the page and continues from the heading.
    const heading = article.value?.querySelectorAll<HTMLElement>('[data-anchor]')[index]
    heading?.focus({ preventScroll: true })
    heading?.scrollIntoView()
  },
  { immediate: true },
)
</script>

<template>
  <div class="guide">
    <nav ref="nav" :aria-label="tr`Guide`">
      <RouterLink class="title" :to="{ name: 'guide', params: { page: '' } }">{{ tr`Guide` }}</RouterLink>
      <div v-for="group in contents" :key="group.title" class="group" role="group" :aria-label="group.title">
        <b aria-hidden="true">{{ group.title }}</b>
        <RouterLink
          v-for="entry in group.entries"
          :key="entry.page"
          :to="{ name: 'guide', params: { page: entry.page } }"
          >{{ entry.title }}</RouterLink
        >
      </div>
    </nav>
    <LoadingState v-if="shown === null" :rows="6" />
    <EmptyState v-else-if="shown.tokens === null" :title="tr`The guide has no such page`" />
    <article v-else ref="article" :lang="shown.language">
      <MarkdownContent :tokens="shown.tokens" :page="shown.page" :language="shown.language" />
    </article>
  </div>
</template>

<style scoped>
.guide {
  display: grid;
  grid-template-columns: 230px minmax(0, 820px);
  justify-content: center;
  align-items: start;
  gap: var(--space-8);
  padding: var(--space-6) var(--space-4) var(--space-10);
}
nav {
  position: sticky;
  top: var(--space-6);
  display: grid;
  gap: var(--space-3);
  /* Scrolls by itself in a low window. The padding leaves room for the focus ring. */
  max-height: calc(100vh - 2 * var(--space-10));
  padding: var(--space-1);
  overflow-y: auto;
}
.group {
  display: grid;
}
nav :is(a, b) {
  padding: var(--space-1) var(--space-2);
}
nav a {
  border-radius: var(--radius-s);
  color: var(--text-2);
}
nav :is(.title, b) {
  font-weight: var(--weight-strong);
  color: var(--text-1);
}
nav b {
  font-size: var(--text-s);
}
nav a[aria-current] {
  background: var(--surface-selected);
  color: var(--text-1);
}
article {
  display: grid;
  grid-template-columns: minmax(0, 1fr);
  gap: var(--space-3);
  line-height: 1.6;
  overflow-wrap: break-word;
}
article :deep([data-anchor]) {
  scroll-margin-top: var(--space-6);
  outline: none;
}
article :deep(h1) {
  font-size: var(--figure-l);
}
article :deep(:is(h2, h3)) {
  margin-top: var(--space-4);
  font-size: var(--text-l);
}
article :deep(h3) {
  font-size: var(--text-m);
  font-weight: var(--weight-strong);
  color: var(--text-1);
}
article :deep(a) {
  text-decoration: underline;
}
article :deep(:is(ul, ol)) {
  padding-left: var(--space-6);
  list-style: revert;
}
article :deep(:is(th, td)) {
  padding: var(--space-1) var(--space-3) var(--space-1) 0;
  border-bottom: 1px solid var(--line);
  text-align: left;
  vertical-align: top;
}
article :deep(.code) {
  display: flex;
  justify-content: space-between;
  align-items: start;
  gap: var(--space-2);
  padding: var(--space-2) var(--space-3);
  border: 1px solid var(--line);
  border-radius: var(--radius-m);
  background: var(--surface-2);
}
article :deep(pre) {
  margin: 0;
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
@media (max-width: 800px) {
  .guide {
    grid-template-columns: minmax(0, 1fr);
  }
  nav {
    position: static;
    max-height: none;
  }
}
</style>
