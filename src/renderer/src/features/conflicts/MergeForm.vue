<script setup lang="ts">
/**
 * Shows an open conflict and writes its resolution. The versions shown and the context written come from the same
 * response.
 */
import { computed, nextTick, ref, useTemplateRef, watch } from 'vue'
import { CONFLICT_LIMITS, type ConflictView, type VersionView } from '#contract/conflicts'
import { useAccess, useConsole, useFailureFormatter, useKeys, useTime, useToasts } from '../../composables'
import { useRequest } from '../../composables/connection/useRequest'
import { Button, FailureNotice, KeyHint, Notice, Panel, TextInput } from '../../ui'
import { tr } from '../../ui/i18n'
import ConflictTimeline from './ConflictTimeline.vue'
import { inStableOrder } from './model'
import { usePolled } from './usePolled'

const props = defineProps<{ clusterId: string; conflict: ConflictView }>()
const emit = defineEmits<{ merged: [] }>()
const NEW = 'new'
const access = useAccess()
const client = useConsole()
const describeFailure = useFailureFormatter()
const time = useTime()
const toasts = useToasts()
const keyLocation = () => ({
  clusterId: props.clusterId,
  nodeId: props.conflict.nodeIds[0] ?? '',
  key: props.conflict.key,
})
const {
  value: siblings,
  failure: readFailure,
  refresh,
} = usePolled((signal) => client.call('conflicts.siblings', keyLocation(), { signal }))
const versions = computed<readonly VersionView[]>((shown) =>
  inStableOrder(shown ?? [], (siblings.value ?? props.conflict).versions),
)

/** The id of a version, NEW, or null if nothing is selected. */
const choice = ref<string | null>(null)
const text = ref('')
/** A version arrived after the selection was made. It is not overwritten until the user has acknowledged it. */
const hasNewVersion = ref(false)
watch(versions, (now, before) => {
  hasNewVersion.value ||= choice.value !== null && now.some(({ id }) => !before.some((each) => each.id === id))
})
watch(choice, (now) => {
  if (now === NEW)
    text.value ||= versions.value
      .flatMap(({ value }) => (value?.isText && value.isWhole ? [value.text] : []))
      .join('\n')
})
const isReady = computed(
  () =>
    siblings.value !== null &&
    !hasNewVersion.value &&
    (choice.value === NEW || versions.value.some(({ id }) => id === choice.value)),
)

const {
  run,
  busy,
  failure: writeFailure,
} = useRequest((signal) =>
  client.call(
    'conflicts.merge',
    {
      ...keyLocation(),
      context: siblings.value?.context ?? '',
      choice: choice.value === NEW ? { text: text.value } : { keep: choice.value ?? '' },
    },
    { signal },
  ),
)
async function write(): Promise<void> {
  if (!isReady.value || busy.value || (await run())?.ok !== true) return
  choice.value = null
  toasts.show(tr`The versions of ${props.conflict.key} were merged`)
  emit('merged')
  await refresh()
}

const editor = useTemplateRef<{ focus(): void }>('editor')
async function edit(): Promise<void> {
  choice.value = NEW
  await nextTick()
  editor.value?.focus()
}
useKeys(
  () => tr`Merge into one value`,
  () =>
    time.isLive
      ? [
          ...versions.value
            .slice(0, 9)
            .map(({ id }, at) => ({
              keys: String(at + 1),
              text: tr`Keep version ${at + 1}`,
              run: () => (choice.value = id),
            })),
          { keys: 'E', text: tr`Write a new value`, run: () => void edit() },
          { keys: 'Mod+Enter', text: tr`Merge`, everywhere: true, run: () => void write() },
        ]
      : [],
)
</script>

<template>
  <ConflictTimeline :cluster-id="clusterId" :conflict="conflict" :versions="versions" />
  <Panel
    class="merge"
    :heading="tr`Merge into one value`"
    :note="tr`replaces only the versions above; any other version remains a sibling`"
  >
    <form @submit.prevent="write">
      <div class="line" role="radiogroup" :aria-label="tr`Merge into one value`">
        <label v-for="({ id }, at) of versions" :key="id"
          ><input v-model="choice" type="radio" name="choice" :value="id" />{{ tr`Keep version ${at + 1}` }}</label
        >
        <label><input v-model="choice" type="radio" name="choice" :value="NEW" />{{ tr`Write a new value` }}</label>
      </div>
      <TextInput
        v-if="choice === NEW"
        ref="editor"
        v-model="text"
        mono
        :rows="3"
        :label="tr`Value`"
        :maxlength="CONFLICT_LIMITS.valueBytesMax"
      />
      <Notice v-if="hasNewVersion" severity="warning"
        >{{ tr`A new version arrived and was added above. Merging will replace it too.`
        }}<template #actions
          ><Button size="s" @press="hasNewVersion = false">{{ tr`Got it` }}</Button></template
        ></Notice
      >
      <Notice v-if="siblings?.more">{{
        tr`More siblings exist but are too large to show here. They are retained and can be merged next.`
      }}</Notice>
      <FailureNotice
        v-if="readFailure"
        :words="describeFailure(readFailure)"
        :title="tr`The data shown may be stale`"
      />
      <FailureNotice
        v-if="writeFailure"
        :words="describeFailure(writeFailure)"
        :title="tr`The merge was not acknowledged`"
      />
      <div class="line">
        <Button
          variant="primary"
          type="submit"
          :busy="busy"
          :disabled="!isReady || !access.can('operate', clusterId)"
          >{{ tr`Merge` }}</Button><KeyHint keys="Mod+Enter" />
      </div>
    </form>
  </Panel>
</template>

<style scoped>
.merge {
  flex: none;
}
form {
  display: grid;
  gap: var(--space-3);
}
.line {
  display: flex;
  flex-wrap: wrap;
  align-items: center;
  gap: var(--space-2) var(--space-4);
}
label {
  display: flex;
  align-items: center;
  gap: 6px;
  min-height: 24px;
}
input {
  margin: 0;
  accent-color: var(--accent);
}
</style>
