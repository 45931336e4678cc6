/** What a feature's `pages.ts` declares. The router and the tab bar collect these files (`app/pages.ts`). */
import type { Component } from 'vue'
import type { RouteRecordRaw } from 'vue-router'
import type { OpenRecording } from '#contract/recordings'
import type { Translations } from '#core/base'
import type { ClusterDerivation } from '#core/observe'

declare module 'vue-router' {
  interface RouteMeta {
    /** The window's title. */
    readonly title?: Translations
    /** Only an admin of the whole console can use the page. */
    readonly isForAdmins?: true
    /** The page has its own timeline and handles the time shortcuts instead of the time bar. */
    readonly ownTime?: true
    /** The page shows nothing of a past moment, so it has no time bar. */
    readonly noTime?: true
    /** The page handles route changes itself and is not remounted when the route changes. */
    readonly ownAddress?: true
  }
}

/** The views of Health that read from the members on demand, which not every engine and role allows. */
export const MEMBER_VIEWS = ['sessions', 'logs', 'parameters'] as const
export type MemberView = (typeof MEMBER_VIEWS)[number]

/** The state of a cluster that decides which pages it has and how they are labelled. */
export interface ClusterContext {
  readonly isManaged: boolean
  readonly recording?: OpenRecording | null
  readonly derivation: ClusterDerivation | null
  /** The last derivation shown in which a voter responded. Only responses tell how a cluster replicates. */
  readonly lastObserved: ClusterDerivation | null
  readonly openIncidents: PageBadge
  readonly openFindings: number
  readonly memberViews: readonly MemberView[]
}

/** A count beside a label; hidden while it is 0. */
export interface PageBadge {
  readonly count: number
  readonly tone: 'lost' | 'risk' | 'plain'
}

/** A page below `/clusters/:clusterId/`. Search also finds it by its keywords in `commands/search.ts`. */
export interface ClusterPage {
  readonly name: string
  readonly label: Translations | ((cluster: ClusterContext) => Translations)
  /** Defaults to `name`. */
  readonly path?: string
  /** Pages with the same `tab` share one tab, as its views. Defaults to `name`. */
  readonly tab?: string | ((cluster: ClusterContext) => string)
  /** The tab's label, when this is its first view. Defaults to the page's label. */
  readonly tabLabel?: Translations
  /** Position among the pages of a cluster. A tab takes the position of its first view, and opens that view. */
  readonly order: number
  readonly component: () => Promise<Component>
  /** It shows one entry of that page, under that page's tab, and is no view of its own. */
  readonly detailOf?: string
  /** The page shows one consensus group. The selected group is retained when switching between such pages. */
  readonly isGroupScoped?: true
  /** The page follows the filter `?member=ID`, which the layout offers and retains between such pages. */
  readonly hasMemberFilter?: true
  /** A recording has this page too. */
  readonly isRecorded?: true
  /** Defaults to every cluster. */
  readonly appliesTo?: (cluster: ClusterContext) => boolean
  readonly badge?: (cluster: ClusterContext) => PageBadge | undefined
}

export const SECTIONS = ['incidents', 'functions', 'settings'] as const

/** A tab of an entry of the sidebar. */
export interface SectionPage extends Pick<ClusterPage, 'name' | 'order' | 'component'> {
  readonly section: (typeof SECTIONS)[number]
  readonly label: Translations
  /** Below `/SECTION/`. Empty for the first tab. */
  readonly path: string
  /** `site-admins`: the user that runs the console, and admins who are granted sites. Defaults to everybody. */
  readonly audience?: 'admins' | 'site-admins'
  /** It has no time bar, like every page of the settings. */
  readonly noTime?: true
  /** The page follows the filter `?cluster=ID`. */
  readonly hasClusterFilter?: true
}

export interface FeaturePages {
  readonly sectionPages?: readonly SectionPage[]
  readonly routes?: readonly RouteRecordRaw[]
  readonly clusterPages?: readonly ClusterPage[]
}
