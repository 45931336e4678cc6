<script setup lang="ts">
/** Assigns the failure domains of a member. A field is saved on Enter or blur; an empty one shows its default. */
import { computed, reactive, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import {
  DOMAIN_CHARACTERS_MAX,
  DOMAIN_LEVELS,
  type DomainLevel,
  type MemberLocation,
} from '../../../../core/observation'
import {
  failureTextWithDetail,
  useAccess,
  useClusters,
  useConsole,
  useFailureFormatter,
  useRequest,
} from '../../composables'
import { Field, TextInput } from '../../ui'

const props = defineProps<{ clusterId: string; nodeId: string; location: MemberLocation | undefined }>()
const { t } = useI18n()
const client = useConsole()
const [access, clusters] = [useAccess(), useClusters()]
const isEditable = computed(() => access.can('admin', props.clusterId) && !clusters.isDeclared(props.clusterId))
const describeFailure = useFailureFormatter()
const { run: load, value: members } = useRequest((signal) =>
  client.call('placement.get', { clusterId: props.clusterId }, { signal }),
)
watch(
  () => JSON.stringify(props.location),
  () => void load(),
  { immediate: true },
)
const assigned = computed(() => members.value?.find(({ id }) => id === props.nodeId)?.assigned)
const drafts = reactive({ host: '', rack: '', zone: '', region: '' })
// Each field follows only its own value, so that saving one does not reset what is being typed in the next.
for (const level of DOMAIN_LEVELS)
  watch(
    () => assigned.value?.[level],
    (name) => (drafts[level] = name ?? ''),
  )
const errors = ref<{ [Level in DomainLevel]?: string }>({})

async function save(level: DomainLevel): Promise<void> {
  const { clusterId, nodeId } = props
  const saved = await client.call('placement.set', { clusterId, nodeId, [level]: drafts[level].trim() || null })
  errors.value = saved.ok ? {} : { [level]: failureTextWithDetail(describeFailure(saved.error)) }
  if (saved.ok) members.value = saved.value
}
</script>

<template>
  <section v-if="isEditable || location">
    <h3>{{ t('member.location.title') }}</h3>
    <div v-if="isEditable" class="fields">
      <Field
        v-for="level of DOMAIN_LEVELS"
        :key="level"
        :label="t(`member.location.${level}`)"
        :error="errors[level] ?? null"
        ><TextInput
          v-model="drafts[level]"
          :placeholder="assigned?.[level] ? '' : (location?.[level] ?? '')"
          :maxlength="DOMAIN_CHARACTERS_MAX"
          @change="save(level)"
      /></Field>
    </div>
    <p v-else>{{ DOMAIN_LEVELS.flatMap((level) => location?.[level] ?? []).join(', ') }}</p>
    <p v-if="isEditable" class="faint">{{ t('member.location.hint') }}</p>
  </section>
</template>

<style scoped>
.fields {
  display: grid;
  grid-template-columns: repeat(2, minmax(0, 1fr));
  gap: var(--space-2);
  margin: var(--space-2) 0;
}
</style>
