// SPDX-License-Identifier: Apache-2.0
/** The part of saxen that is used. */
declare module "saxen" {
  export class Parser {
    on(event: "openTag", heed: (name: string, attributes: () => Record<string, string>) => void): this;
    on(event: "closeTag", heed: (name: string) => void): this;
    on(event: "text" | "cdata", heed: (text: string) => void): this;
    on(event: "error", heed: (error: Error) => void): this;
    parse(xml: string): this;
  }
}
