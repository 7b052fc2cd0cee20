import type { ComponentChildren } from "preact";
import { navigate } from "../route";

/** A toolbar whose fields become the parameters of a view. */
export function QueryForm({ view, action, children }: { view: string; action: string; children: ComponentChildren }) {
  const submit = (event: Event) => {
    event.preventDefault();
    const fields = [...new FormData(event.currentTarget as HTMLFormElement)];
    navigate(view, Object.fromEntries(fields.map(([key, value]) => [key, `${value}`.trim()])));
  };
  return (
    <form class="toolbar query" onSubmit={submit}>
      {children}
      <button class="primary">{action}</button>
    </form>
  );
}

interface FieldProps {
  label: string;
  name: string;
  value: string;
  placeholder: string;
  options?: string[];
  /** Makes the field wide and required. */
  isMain?: boolean;
}

/** An input with suggestions. It is uncontrolled, so that a live update does not overwrite what the user is typing. */
export function QueryField({ label, name, value, placeholder, options, isMain }: FieldProps) {
  return (
    <>
      <label class={isMain ? "grow" : undefined}>
        {label}{" "}
        <input
          key={value}
          name={name}
          defaultValue={value}
          list={`${name}-options`}
          required={isMain}
          maxLength={253}
          spellcheck={false}
          autocomplete="off"
          placeholder={placeholder}
        />
      </label>
      <datalist id={`${name}-options`}>
        {options?.map((option) => (
          <option value={option} />
        ))}
      </datalist>
    </>
  );
}
