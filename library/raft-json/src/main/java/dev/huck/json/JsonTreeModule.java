package dev.huck.json;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.module.SimpleSerializers;
import java.io.IOException;

/**
 * A Jackson module that hashes a {@link JsonNode} as a restore would return it. A snapshot keeps only a tree's text, so a
 * decimal or a float comes back as a double, and bytes come back as text.
 */
final class JsonTreeModule extends SimpleModule {
    private static final long serialVersionUID = 1;

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        SimpleSerializers serializers = new SimpleSerializers();
        serializers.addSerializer(JsonNode.class, new TreeSerializer(context.getOwner()));
        context.addSerializers(serializers);
    }

    private static final class TreeSerializer extends JsonSerializer<JsonNode> {
        private final ObjectMapper json;

        TreeSerializer(ObjectMapper json) {
            this.json = json;
        }

        @Override
        public boolean isEmpty(SerializerProvider provider, JsonNode tree) {
            return tree.isEmpty(provider);
        }

        @Override
        public void serialize(JsonNode tree, JsonGenerator out, SerializerProvider provider) throws IOException {
            asWritten(tree, out).serialize(out, provider);
        }

        @Override
        public void serializeWithType(
                JsonNode tree, JsonGenerator out, SerializerProvider provider, TypeSerializer type) throws IOException {
            asWritten(tree, out).serializeWithType(out, provider, type);
        }

        private JsonNode asWritten(JsonNode tree, JsonGenerator out) throws IOException {
            return out instanceof HashingGenerator ? json.readTree(json.writeValueAsBytes(tree)) : tree;
        }
    }
}
