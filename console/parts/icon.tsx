// The icons, drawn on a 16 by 16 grid. They are decorative, so screen readers skip them.

const PATHS = {
  members: 'M2 2.5h12v4.5H2zM2 9h12v4.5H2zM4.5 4.8h1M4.5 11.3h1',
  keys: 'M2 3h8M4 3v10h3M4 8h3M9.5 8H14M9.5 13H14',
  search: 'M7 2.5a4.5 4.5 0 1 0 .01 0M10.3 10.3 14 14',
  compare: 'M8 2v7M4.5 5.5h7M4.5 13h7',
  watch: 'M1 8q7-9 14 0q-7 9-14 0M8 7v2',
  leases: 'M8 2a6 6 0 1 0 .01 0M8 5v3l2 2',
  access: 'M8 2a3 3 0 1 0 .01 0M2.5 14q5.5-7 11 0',
  top: 'M2 3.5h12M2 8h8M2 12.5h4',
  metrics: 'M1 9h3l2-6 4 10 2-4h3',
  collapsed: 'm6 4 4 4-4 4',
  expanded: 'm4 6 4 4 4-4',
  leaf: 'M7.5 8h1',
};

export function Icon({ name }: { name: keyof typeof PATHS }) {
  return (
    <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}
